// The cells that cannot hold. Each limit names its reason, and its `play` checks what the users get instead.

const USE_ANOTHER_KIND = /OrderedList or a map/;

export const LIMITS = [
  {
    cells: /^peers\/.*\/first use by two users\/.*\/missing (map|records)$/,
    reason: "of two plain maps or lists that peers create under one key, one wins whole, without a warning",
    async *play({ ann, bob }) {
      yield "disconnect";
      await ann.add(1);
      await bob.add(2);
      yield "reconnect";
      await ann.sees([1], [2]);
    },
  },
  {
    cells: /^peers\/.*\/offline beside a move\/in a list\//,
    reason: "a peer's move in a plain list is a copy without the concurrent edits; the mover is warned",
    async *play({ ann, bob }) {
      yield "disconnect";
      await ann.add(1);
      await bob.move();
      yield "reconnect";
      await ann.sees([]);
      await bob.wasWarned(USE_ANOTHER_KIND);
    },
  },
  {
    cells: /^peers\/.*\/offline removal beside a move\/in a list\//,
    reason: "a peer's move in a plain list is a copy that outlives a concurrent removal; the mover is warned",
    async *play({ ann, bob }) {
      await bob.add(1);
      yield "sync";
      yield "disconnect";
      await ann.remove("card");
      await bob.move();
      yield "reconnect";
      await ann.sees([1]);
      await bob.wasWarned(USE_ANOTHER_KIND);
    },
  },
  {
    cells: /^peers\/.*\/offline beside a removal\//,
    reason: "a peer accepts its own edits at once, so a concurrent removal of their record takes them without a report",
    async *play({ ann, bob }) {
      yield "disconnect";
      await ann.add(1);
      await bob.remove("card");
      yield "reconnect";
      await ann.lacks("card");
    },
  },
  {
    cells: /^peers\/.*\/offline beside an undone removal\//,
    reason: "a peer's undo of a removal restores a copy without the concurrent edits, and without a report",
    async *play({ ann, bob }) {
      yield "disconnect";
      await ann.add(1);
      await bob.remove("card");
      await bob.flush();
      await bob.undo();
      yield "reconnect";
      await ann.sees([]);
    },
  },
];
