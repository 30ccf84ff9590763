"""Changes the key of a data file."""

import os

from . import _native


def rekey_data(path: str | os.PathLike[str], old_key: bytes | None, new_key: bytes | None) -> None:
    """Changes the `data_key` of a closed data file. None means a plain file, so this also converts.

    A copy replaces the file in one step; after an error the file is as it was. Raises ConflictError
    "wrong_key", "not_encrypted" or "in_use".
    """
    if new_key is not None and not new_key:
        raise ValueError("new_key is empty: give 32 bytes, or None for a plain file")
    _native.rekey_data(data=os.fsencode(path), old_key=old_key, new_key=new_key)
