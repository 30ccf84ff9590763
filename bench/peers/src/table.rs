//! The table jobs of apps/syncline/bench/table_jobs.cpp, on yrs.

use std::cell::Cell;
use std::rc::Rc;

use yrs::types::ToJson;
use yrs::updates::decoder::Decode;
use yrs::{Any, Array, ArrayRef, Doc, MapPrelim, ReadTxn, StateVector, Transact, Update};

use crate::{allocated, cpu_ms, Measured, FIRST_CLIENT};

const ROWS: u32 = 40_000;

struct Table {
    doc: Doc,
    rows: ArrayRef,
}

impl Table {
    fn new(client: u64) -> Self {
        let doc = Doc::with_options(yrs::Options::with_client_id(yrs::block::ClientID::new(client)));
        let rows = doc.get_or_insert_array("rows");
        Table { doc, rows }
    }

    /// Inserts the rows at the front, last row first, because yrs finds the end of an array by walking it.
    fn fill(&self, count: u32) {
        let mut transaction = self.doc.transact_mut();
        for i in (0..count).rev() {
            let row = MapPrelim::from([
                ("id", Any::from(f64::from(i))),
                ("name", Any::from(format!("name {i}"))),
                ("price", Any::from(f64::from(i) + 0.25)),
                ("done", Any::from(i % 2 == 0)),
                ("owner", Any::from(format!("user{}", i % 97))),
            ]);
            self.rows.push_front(&mut transaction, row);
        }
    }

    fn apply(&self, update: &[u8]) {
        let update = Update::decode_v1(update).expect("an update");
        self.doc
            .transact_mut()
            .apply_update(update)
            .expect("an update that fits");
    }

    fn encode(&self) -> Vec<u8> {
        self.doc.transact().encode_state_as_update_v1(&StateVector::default())
    }
}

fn timed<T>(measured: &mut Measured, work: impl FnOnce() -> T) -> T {
    let before = cpu_ms();
    let result = work();
    measured.cpu_ms.push(cpu_ms() - before);
    result
}

/// Runs one repeat of `job`, and returns the number of rows.
pub fn run(job: &str, measured: &mut Measured) -> usize {
    let (job, count) = job.strip_suffix("_x10").map_or((job, ROWS), |job| (job, 10 * ROWS));
    let state = {
        let author = Table::new(FIRST_CLIENT);
        author.fill(count);
        author.encode()
    };
    measured.bytes = state.len();
    let before = allocated();
    let table = Table::new(FIRST_CLIENT + 1);
    match job {
        "table_build" => timed(measured, || table.fill(count)),
        "table_apply" => {
            let relayed = Rc::new(Cell::new(0));
            let bytes = relayed.clone();
            let listener = move |_: &yrs::TransactionMut, event: &yrs::UpdateEvent| bytes.set(event.update.len());
            table
                .doc
                .observe_update_v1("bench", listener)
                .expect("no transaction is open");
            timed(measured, || table.apply(&state));
            measured.wrong |= relayed.get() != state.len();
        }
        "table_load" | "table_wake" => {
            timed(measured, || table.apply(&state));
            measured.allocated = allocated() - before;
        }
        "table_join" => {
            let sent = timed(measured, || {
                table.apply(&state);
                table.encode()
            });
            measured.wrong |= sent.len() != state.len();
        }
        "table_encode" => {
            table.apply(&state);
            let encoded = timed(measured, || table.encode());
            measured.wrong |= encoded.len() != state.len();
        }
        "table_json" => {
            table.apply(&state);
            let json = timed(measured, || table.rows.to_json(&table.doc.transact()));
            measured.wrong |= !matches!(json, Any::Array(rows) if rows.len() == count as usize);
        }
        _ => panic!("there is no job {job}"),
    }
    measured.wrong |= table.rows.len(&table.doc.transact()) != count;
    count as usize
}
