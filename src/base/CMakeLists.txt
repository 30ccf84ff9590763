syncline_layer(base SOURCES base.cpp glob.cpp log_throttle.cpp workers.cpp)
