syncline_find_dependency(sodium sodium.h)
syncline_layer(adapters_sodium SOURCES sodium_crypto.cpp LINK SynclineDependency::sodium)
