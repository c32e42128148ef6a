// The leader's check that a write was encrypted with the active root key.
#pragma once

#include <string>

#include "engine/schema/variable.pb.h"
#include "engine/state/sealed_secrets.hpp"
#include "engine/state/view.hpp"

namespace drover::server {

// A lagging server may still use a key that was retired because it leaked. The check runs before
// the proposal, so that the log gains nothing that the leaked key can decrypt.
[[nodiscard]] inline Result<void> check_sealed_by_active_key(const state::StateView& view,
                                                             const std::string& key_id) {
    const Uuid id = state::to_uuid(key_id);
    const auto key = view.find<state::RootKeys>(id);
    if (key && key->state() == "active") return {};
    return fail(Errc::overloaded, "the secret was sealed with root key " + id.text() +
                                      ", which is not the active one" +
                                      std::string{state::seal_again_text});
}

}  // namespace drover::server
