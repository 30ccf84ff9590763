syncline_layer(simulation SOURCES channel.cpp disk.cpp network.cpp stream_network.cpp world.cpp)
