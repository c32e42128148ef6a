// Finds out what still depends on a root key. Both functions scan whole tables, so they are called
// only when a key is about to be retired or removed.
#pragma once

#include <string>

#include "engine/base/time.hpp"
#include "engine/schema/variable.pb.h"
#include "engine/state/view.hpp"

namespace drover::control {

// Whether a variable or an auth method is encrypted with the key.
[[nodiscard]] bool encrypts_a_secret(const state::StateView& view, const std::string& key_id);
// Whether the inactive key encrypts a secret, or may have signed an identity that is still valid.
[[nodiscard]] bool may_be_in_use(const state::StateView& view, const schema::RootKey& key,
                                 WallTime retired, WallTime now);

}  // namespace drover::control
