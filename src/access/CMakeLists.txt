syncline_layer(access SOURCES
  authorship.cpp claims.cpp grant_pattern.cpp login.cpp same_units.cpp verifier.cpp
  conditions.cpp decide.cpp foresight.cpp identity.cpp patterns.cpp policy.cpp remainder.cpp rules.cpp trace.cpp verdict.cpp warnings.cpp check.cpp
  data_pointer.cpp denials.cpp effects.cpp new_values.cpp stored.cpp
  identity_lists.cpp initial_content.cpp
  blind_writes.cpp mask.cpp may_write.cpp moves.cpp sight.cpp)
