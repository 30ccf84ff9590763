syncline_layer(bus SOURCES address.cpp bus.cpp codec.cpp message.cpp requests.cpp)
