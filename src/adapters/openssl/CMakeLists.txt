find_package(OpenSSL 3.0 REQUIRED COMPONENTS Crypto SSL)
syncline_layer(adapters_openssl
  SOURCES algorithm.cpp hmac.cpp jwks_cache.cpp key.cpp key_set.cpp pem.cpp token_verifier.cpp
          tls.cpp tls_server.cpp tls_stream.cpp
  LINK OpenSSL::SSL OpenSSL::Crypto)
