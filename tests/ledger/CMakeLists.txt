# The ledger: no edit is lost to another write. README.md explains it.
add_executable(ledger_writer writer.cpp)
target_link_libraries(ledger_writer PRIVATE syncline_flags syncline::syncline)
