"""Two syncers of an installed package edit one list, and both edits survive."""

import syncline

with syncline.Syncer(identity="hyperty://example.org/ann", listen="127.0.0.1:0") as ann:
    board = ann.open("board", initial={"steps": []}, access="open")
    with syncline.Syncer(identity="hyperty://example.org/bob", hub=ann.address) as bob:
        bob.open("board")["steps"].append("bob")
        board["steps"].append("ann")
        bob.flush()
    ann.catch_up("board")
    assert sorted(board["steps"]) == ["ann", "bob"], board
print("installed:", syncline.__file__)
