//! Appends each line of input to the text of examples/browser_editor, and prints every new version.
mod syncline;

use std::{env, io, sync::Arc};
use syncline::{Object, Result, Syncer};

fn print_text(notes: &Object) {
    if let Ok(text) = notes.get("/text") {
        println!("{text}");
    }
}

fn main() -> Result<()> {
    let hub = env::args().nth(1).unwrap_or("ws://127.0.0.1:4455".into());
    let syncer = Syncer::new(&format!(
        r#"{{"identity": "hyperty://example.org/rust", "hub": "{hub}"}}"#
    ))?;
    let initial = r#"{"text": {"$type": "text", "delta": []}}"#;
    let notes =
        Arc::new(syncer.open("comm://example.org/notes", initial, r#"{"access": "open"}"#)?);

    let observed = Arc::clone(&notes);
    let _listener = notes.observe("/text", move |_changes| print_text(&observed))?;
    print_text(&notes);

    for line in io::stdin().lines() {
        notes.append_text("/text", &(line? + "\n"))?;
    }
    syncer.flush()?;
    // The length then includes all that others have typed so far.
    syncer.request(&notes, "catch_up", "{}")?;
    println!("length: {}", notes.size("/text")?);
    Ok(())
}
