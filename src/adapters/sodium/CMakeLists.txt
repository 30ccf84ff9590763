syncline_layer(adapters_sodium SOURCES sodium_crypto.cpp LINK sodium)
