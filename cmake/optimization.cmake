# The units of the product, and how much a Release build optimizes each.
#
# Every build has the same units, so private names cannot clash in one build alone. Other build types keep their own flags.
#
# Compile time and code size follow the amount of inlining, so only code that runs for every update gets much of it.
# After changing this table, compare `make instructions`, `syncline bench hub` and `make build-time`.
set(SYNCLINE_OPTIMIZE "$ENV{SYNCLINE_OPTIMIZE}" CACHE STRING "The optimization flag for all of a Release build; empty: by part")
set(SYNCLINE_LEVELS_APPLY OFF)
if(CMAKE_BUILD_TYPE STREQUAL "Release" AND NOT MSVC)
  set(SYNCLINE_LEVELS_APPLY ON)
endif()

# engine   the jobs of bench/instructions.json
# hot      the rest of an update's path through a hub
# warm     requests other than updates, and code that mostly waits for another library
# cold     code that runs once per process
set(SYNCLINE_LEVEL_engine -O3)
set(SYNCLINE_LEVEL_hot -O2)
set(SYNCLINE_LEVEL_warm -Os)
set(SYNCLINE_LEVEL_cold -O0)
# Without inlining, the names of a large unit's sections pass the 10 MB that MinGW's assembler can address.
if(MINGW)
  set(SYNCLINE_LEVEL_cold -O1)
endif()
if(SYNCLINE_OPTIMIZE)
  foreach(level engine hot warm)
    set(SYNCLINE_LEVEL_${level} ${SYNCLINE_OPTIMIZE})
  endforeach()
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # g++ stops inlining in a unit that has grown too far, which costs a keystroke a fifth more instructions.
  list(APPEND SYNCLINE_LEVEL_engine --param=large-unit-insns=1000000)
  # Below -O2, g++ 12 takes the inactive members of std::variant and std::optional for uninitialized.
  list(APPEND SYNCLINE_LEVEL_warm -Wno-maybe-uninitialized)
endif()

# Lets the linker drop what is unused. Windows' object files have too little room for the names of so many sections.
if(NOT WIN32)
  set(SYNCLINE_SECTIONS -ffunction-sections -fdata-sections)
endif()

# A precompiled header serves one level. A Release build goes without, and so finds a missing #include.
if(SYNCLINE_PRECOMPILED AND NOT SYNCLINE_LEVELS_APPLY)
  syncline_precompile(product)
endif()

# Compiles the given targets at `level`, unless an earlier call chose one. Targets that do not exist are skipped.
function(syncline_optimize level)
  foreach(target IN LISTS ARGN)
    if(NOT TARGET ${target})
      continue()
    endif()
    get_property(chosen TARGET ${target} PROPERTY SYNCLINE_LEVEL SET)
    if(chosen)
      continue()
    endif()
    set_target_properties(${target} PROPERTIES SYNCLINE_LEVEL ${level})
    if(SYNCLINE_LEVELS_APPLY)
      target_compile_options(${target} PRIVATE ${SYNCLINE_LEVEL_${level}} ${SYNCLINE_SECTIONS})
    elseif(SYNCLINE_PRECOMPILED)
      syncline_use_precompiled(product ${target})
    endif()
  endforeach()
endfunction()

# Compiles the sources of `target` whose names match `pattern`, if any, at `level`. CMake would compile each source that
# has its own options alone, so a unity build gets one generated unit for them. Call it once per target and level.
function(syncline_optimize_sources level target pattern)
  if(NOT TARGET ${target})
    return()
  endif()
  get_target_property(sources ${target} SOURCES)
  get_target_property(directory ${target} SOURCE_DIR)
  list(FILTER sources INCLUDE REGEX "^(${pattern})\\.cpp$")
  if(NOT sources)
    return()
  endif()
  list(TRANSFORM sources PREPEND ${directory}/)
  if(CMAKE_UNITY_BUILD)
    set_source_files_properties(${sources} TARGET_DIRECTORY ${target} PROPERTIES HEADER_FILE_ONLY ON)
    list(TRANSFORM sources REPLACE "^(.+)$" "#include \"\\1\"\n" OUTPUT_VARIABLE includes)
    list(JOIN includes "" includes)
    set(unit ${PROJECT_BINARY_DIR}/units/${target}_${level}.cpp)
    file(CONFIGURE OUTPUT ${unit} CONTENT "@includes@" @ONLY)
    target_sources(${target} PRIVATE ${unit})
    set_property(SOURCE ${unit} TARGET_DIRECTORY ${target} PROPERTY SKIP_UNITY_BUILD_INCLUSION ON)
    foreach(source IN LISTS sources)
      foreach(property COMPILE_DEFINITIONS COMPILE_OPTIONS)
        get_property(values SOURCE ${source} TARGET_DIRECTORY ${target} PROPERTY ${property})
        set_property(SOURCE ${unit} TARGET_DIRECTORY ${target} APPEND PROPERTY ${property} ${values})
      endforeach()
    endforeach()
    set(sources ${unit})
  endif()
  if(SYNCLINE_LEVELS_APPLY)
    set_property(SOURCE ${sources} TARGET_DIRECTORY ${target} APPEND PROPERTY COMPILE_OPTIONS ${SYNCLINE_LEVEL_${level}})
  endif()
endfunction()

# The level of each target. A layer that is not named here is hot.
syncline_optimize(engine syncline_encoding syncline_crdt syncline_content)
syncline_optimize(warm syncline_hub syncline_adapters_os syncline_adapters_openssl syncline_adapters_sqlite syncline_syncline
                  syncline_editors syncline_webhook
                  syncline_ssb syncline_peer syncline_adapters_sodium syncline_command syncline_json_lines
                  syncline_cluster syncline_adapters_cmark syncline_adapters_curl syncline_adapters_nats syncline_server)
list(TRANSFORM SYNCLINE_LAYERS PREPEND syncline_ OUTPUT_VARIABLE layer_targets)
syncline_optimize(hot ${layer_targets} syncline_bench syncline_c)
# Units at -O3 take longest, and smaller ones keep all cores busy.
set_target_properties(syncline_crdt PROPERTIES UNITY_BUILD_BATCH_SIZE 12)

# Sources that differ from their target.
syncline_optimize_sources(hot syncline_crdt "redo|relative_position|snapshot|undo_manager|xml")
syncline_optimize_sources(warm syncline_crdt "awareness|id_map|reapply|rewrite|squash|tentative")
syncline_optimize_sources(hot syncline_content
                          "alignment|content_node|diff|equal_parts|grid_match|json_fidelity|likeness|list_plan|record_match|sequence_.*|stored_kind")
syncline_optimize_sources(warm syncline_content "assign|assignment_records|baseline|cursor|rich_values|rival|tree_xml|typed_form")
syncline_optimize_sources(warm syncline_stored "compaction_history|history/(archive|check|index|settings)|stored_codec")
syncline_optimize_sources(warm syncline_room
                          "members/(calls|invitations|people)|creation|write/edits|history/(history|query)|room_rights|subdocuments")
syncline_optimize_sources(hot syncline_adapters_sqlite "names|sqlite_storage|writer")
syncline_optimize_sources(warm syncline_table "tasks/.*")
syncline_optimize_sources(warm syncline_sync
                          "copies/.*|hub_calls|queue/kept|pending_creation|recovery/.*|rejected_work|replica_lifecycle|requests|session|sign_out|talks?|flushes")
syncline_optimize_sources(cold syncline_command "arguments.*|command_line")

# Sources that need a unit of their own, because their private names clash with those of a neighbour.
syncline_optimize_sources(hot syncline_stored head)
syncline_optimize_sources(hot syncline_bench bench/yjs_load)

if(SYNCLINE_LEVELS_APPLY AND SYNCLINE_COMMAND AND LINUX)
  # Of several copies of an inline function, the linker keeps the first. So the best optimized come first.
  set(archives "")
  foreach(layer crdt content encoding stored room host sync transport bus)
    if(TARGET syncline_${layer})
      string(APPEND archives "$<TARGET_FILE:syncline_${layer}>,")
    endif()
  endforeach()
  target_link_options(syncline_command PRIVATE LINKER:--whole-archive,${archives}--no-whole-archive LINKER:--gc-sections)
endif()
