#include "engine/control/keys/key_usage.hpp"

#include <algorithm>

#include "engine/control/keys/key_policy.hpp"
#include "engine/schema/acl.pb.h"
#include "engine/schema/node_pool.pb.h"
#include "engine/state/rules/sealed_volumes.hpp"
#include "engine/state/sealed_secrets.hpp"

namespace drover::control {
namespace {

Duration longest_node_identity(const state::Tables& tables) {
    if (tables.of<state::Nodes>().size() == 0) return {};
    Duration longest = node_identity_ttl_in({});
    for (const auto& pool : tables.of<state::NodePools>().all())
        longest = std::max(longest, node_identity_ttl_in(*pool));
    return longest;
}

}  // namespace

bool encrypts_a_secret(const state::StateView& view, const std::string& key_id) {
    for (const auto& variable : view.tables().of<state::Variables>().all()) {
        if (variable->key_id() == key_id) return true;
    }
    for (const auto& method : view.tables().of<state::AuthMethods>().all()) {
        if (state::has_secret_sealed_by(*method, key_id)) return true;
    }
    return state::seals_a_volume(view.tables(), key_id);
}

// An identity without a TTL is valid as long as its allocation runs, and its signing key is not
// recorded. A key is therefore kept while any allocation from before its retirement is running.
bool may_be_in_use(const state::StateView& view, const schema::RootKey& key, WallTime retired,
                   WallTime now) {
    if (now - retired <= longest_node_identity(view.tables())) return true;
    for (const auto& row : view.tables().of<state::Allocations>().all()) {
        if (!row->client_terminal() && row->body.create_index() <= key.modify_index()) return true;
    }
    return encrypts_a_secret(view, key.id());
}

}  // namespace drover::control
