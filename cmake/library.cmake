# The libraries that programs link: syncline::syncline, and syncline::doc for the engine alone.
#
# The layers are always static libraries. By default syncline::syncline is the top layer, which links the others. With
# BUILD_SHARED_LIBS it is libsyncline.so, which contains the layers and exports the symbols in exports.map.in.

# Only the tests link the simulation.
if(NOT SYNCLINE_DOC_ONLY)
  set_target_properties(syncline_simulation PROPERTIES EXCLUDE_FROM_ALL ON)
endif()
set(SYNCLINE_LIBRARY_LAYERS ${SYNCLINE_LAYERS})
list(REMOVE_ITEM SYNCLINE_LIBRARY_LAYERS simulation ${SYNCLINE_COMMAND_LAYERS})
list(TRANSFORM SYNCLINE_LIBRARY_LAYERS PREPEND syncline_ OUTPUT_VARIABLE SYNCLINE_ARCHIVES)

if(BUILD_SHARED_LIBS AND (WIN32 OR APPLE))
  message(FATAL_ERROR "Syncline is a static library on Windows and macOS: pass -DBUILD_SHARED_LIBS=OFF.")
elseif(BUILD_SHARED_LIBS)
  add_library(syncline_shared SHARED)
  foreach(archive IN LISTS SYNCLINE_ARCHIVES)
    target_sources(syncline_shared PRIVATE $<TARGET_OBJECTS:${archive}>)
  endforeach()
  # The archives add no code here; linking them brings in their third-party libraries.
  list(GET SYNCLINE_ARCHIVES -1 top)
  target_link_libraries(syncline_shared PRIVATE $<BUILD_INTERFACE:${top}>)
  target_compile_features(syncline_shared PUBLIC cxx_std_20)
  target_include_directories(syncline_shared PUBLIC $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/include>)

  # Methods, constructors and the destructor of each class. Methods begin with a lower-case letter, so the patterns
  # leave out nested classes such as Syncer::Impl.
  set(class_patterns "")
  foreach(class Counter DataObject Error LiveList LiveText LiveXml Node Observer OrderedList PeerCommands Question
                RelativePosition Set Syncer TokenRequest Tree UndoHistory Value detail::DraftBase
                doc::Array doc::Awareness doc::Doc doc::Map doc::SharedType doc::Text doc::UndoManager doc::Xml)
    string(REGEX REPLACE ".*::" "" name ${class})
    foreach(member "[a-z]*" "${name}*" "?${name}*")
      string(APPEND class_patterns "      syncline::${class}::${member};\n")
    endforeach()
  endforeach()
  set(exports ${PROJECT_BINARY_DIR}/exports.map)
  configure_file(cmake/exports.map.in ${exports} @ONLY)
  target_link_options(syncline_shared PRIVATE LINKER:--version-script=${exports} LINKER:--gc-sections)
  set_target_properties(syncline_shared PROPERTIES
    OUTPUT_NAME syncline
    EXPORT_NAME syncline
    VERSION ${PROJECT_VERSION}
    SOVERSION ${PROJECT_VERSION_MAJOR}.${PROJECT_VERSION_MINOR}
    LINKER_LANGUAGE CXX
    LINK_DEPENDS ${exports})
endif()

# The tests reach internal classes through this name, and the shared library hides those.
if(BUILD_SHARED_LIBS AND NOT SYNCLINE_TESTS)
  add_library(syncline::syncline ALIAS syncline_shared)
  add_library(syncline::doc ALIAS syncline_shared)
else()
  add_library(syncline::doc ALIAS syncline_doc)
  if(NOT SYNCLINE_DOC_ONLY)
    add_library(syncline::syncline ALIAS syncline_syncline)
  endif()
endif()
