syncline_layer(base SOURCES base.cpp glob.cpp iso_time.cpp log_throttle.cpp url_text.cpp workers.cpp)
