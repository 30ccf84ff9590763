syncline_layer(webhook SOURCES
  dispatcher.cpp
  receiver.cpp
  request.cpp
  retry_after.cpp
  schedule.cpp
  sender.cpp)
