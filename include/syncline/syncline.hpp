// The API for shared objects. It leaves out described.hpp and nlohmann_json.hpp, which need other
// libraries, and doc.hpp, which is the engine alone.
#pragma once

// MSVC gives its language version in _MSVC_LANG.
#if __cplusplus < 202002L && !(defined(_MSVC_LANG) && _MSVC_LANG >= 202002L)
#error "Syncline requires C++20: compile with -std=c++20 or later"
#endif

#include "syncline/callback.hpp"
#include "syncline/changes.hpp"
#include "syncline/conflict.hpp"
#include "syncline/counter.hpp"
#include "syncline/data_object.hpp"
#include "syncline/edit.hpp"
#include "syncline/error.hpp"
#include "syncline/files.hpp"
#include "syncline/handle.hpp"
#include "syncline/live_list.hpp"
#include "syncline/log.hpp"
#include "syncline/observer.hpp"
#include "syncline/ordered_list.hpp"
#include "syncline/path.hpp"
#include "syncline/peer_commands.hpp"
#include "syncline/record_path.hpp"
#include "syncline/set.hpp"
#include "syncline/syncer.hpp"
#include "syncline/text_offsets.hpp"
#include "syncline/tree.hpp"
#include "syncline/undo_history.hpp"
#include "syncline/value.hpp"
#include "syncline/versions.hpp"
