#include "sim/script/workloads/acl_tokens.hpp"

#include <utility>

#include "engine/schema/request.pb.h"
#include "sim/script/workloads/backups.hpp"
#include "sim/script/workloads/job_builder.hpp"
#include "sim/script/workloads/workload.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr Duration token_request_timeout = std::chrono::seconds{8};
constexpr Duration holder_wait = std::chrono::seconds{3};
constexpr const char* holders_policy = "holders";

bool succeeded(const Answer& answer) { return answer.response && !answer.response->has_failure(); }

// Returns the sum of all servers' incarnations, which changes whenever a server restarts, possibly
// with other settings. Returns nullopt if a server does not enforce ACLs.
std::optional<std::uint64_t> total_incarnations(const World& world) {
    std::uint64_t incarnations = 0;
    for (const ServerProcess& server : world.servers) {
        if (!server.checks_access(world)) return std::nullopt;
        incarnations += server.incarnation();
    }
    return incarnations;
}

}  // namespace

TokenHolders::TokenHolders(const Scenario& scenario, const Prng& root) {
    for (const ClientLoad& load : clients_of(scenario.clients, "token-holder"))
        holders_.push_back({load.interval, root.stream("token holder", holders_.size())});
}

void TokenHolders::start(World& world) {
    for (std::size_t i = 0; i < holders_.size(); ++i) act_later(world, i);
}

void TokenHolders::act_later(World& world, std::size_t holder) {
    Holder& one = holders_[holder];
    world.after(one.prng.between(one.interval / 2, one.interval * 3 / 2),
                [holder](World& later) { later.part<TokenHolders>().act(later, holder); });
}

// A client does not wait for the response to a use or a revocation, so these requests overlap.
void TokenHolders::act(World& world, std::size_t holder) {
    if (world.part<Workload>().stopped()) return;
    Holder& one = holders_[holder];
    const std::uint64_t restored_at = world.part<Backups>().restore_index();
    if (policy_index_ < restored_at) return put_policy(world, holder);
    const bool is_spent =
        one.token && tokens_[*one.token].is_being_revoked && one.prng.chance(1, 8);
    if (!one.token || is_spent || tokens_[*one.token].policy_index < restored_at)
        return make_token(world, holder);
    if (!tokens_[*one.token].revoked_at && one.prng.chance(1, 8)) revoke(world, holder);
    use(world, holder);
    act_later(world, holder);
}

void TokenHolders::manage(World& world, std::size_t holder, schema::AclChange change,
                          OnAnswer on_answer) {
    Prng& prng = holders_[holder].prng;
    auto request = std::make_shared<schema::Request>();
    *request->mutable_change_acl() = std::move(change);
    schema::Vouched& vouched = *request->mutable_authentication()->mutable_vouched();
    vouched.set_server(true);
    vouched.set_fresh_secret(Uuid::mint(world.wall(), prng).text());
    const auto server = static_cast<std::uint32_t>(prng.below(world.servers.size()));
    world.requests.ask(world, std::nullopt, server, std::move(request), token_request_timeout,
                       std::move(on_answer));
}

void TokenHolders::put_policy(World& world, std::size_t holder) {
    schema::AclChange change;
    change.mutable_put_policy()->set_name(holders_policy);
    change.mutable_put_policy()->set_rules(R"(namespace "default" { policy = "write" })");
    manage(world, holder, std::move(change), [holder](World& later, const Answer& answer) {
        if (succeeded(answer)) later.part<TokenHolders>().policy_index_ = answer.response->index();
        later.part<TokenHolders>().act_later(later, holder);
    });
}

void TokenHolders::make_token(World& world, std::size_t holder) {
    schema::AclChange change;
    change.mutable_put_token()->set_type("client");
    change.mutable_put_token()->add_policies(holders_policy);
    manage(world, holder, std::move(change),
           [holder, policy = policy_index_](World& later, const Answer& answer) {
               TokenHolders& self = later.part<TokenHolders>();
               self.act_later(later, holder);
               if (!succeeded(answer)) return;
               const schema::AclToken& created = answer.response->acl().tokens(0);
               self.holders_[holder].token = self.tokens_.size();
               self.tokens_.push_back({created.accessor_id(), created.secret_id(), policy});
               self.use(later, holder);  // at once, while other servers may still lack the token
           });
}

void TokenHolders::revoke(World& world, std::size_t holder) {
    const std::size_t token = holders_[holder].token.value_or(0);
    tokens_[token].is_being_revoked = true;
    schema::AclChange change;
    change.set_remove_token(tokens_[token].accessor);
    manage(world, holder, std::move(change), [holder, token](World& later, const Answer& answer) {
        if (!succeeded(answer)) return;
        later.part<TokenHolders>().tokens_[token].revoked_at = answer.response->index();
        // Use the token at once, while other servers may still have it.
        later.part<TokenHolders>().use(later, holder);
    });
}

void TokenHolders::use(World& world, std::size_t holder) {
    Holder& one = holders_[holder];
    Use use{holder, one.token.value_or(0)};
    use.server = static_cast<std::uint32_t>(one.prng.below(world.servers.size()));
    use.is_write = one.prng.chance(1, 3);
    use.is_stale = !use.is_write && one.prng.chance(1, 3);
    use.was_revoked = tokens_[use.token].revoked_at.has_value();
    use.incarnations = total_incarnations(world);
    auto request = std::make_shared<schema::Request>();
    if (use.is_write) {
        const Uuid id = Uuid::mint(world.wall(), one.prng);
        *request =
            *compare_and_set_request(id, "holder-" + std::to_string(holder), one.prng.next(), 0);
        request->mutable_register_job()->set_enforce_index(false);
    } else {
        request->set_consistency(use.is_stale ? schema::STALE : schema::DEFAULT);
        request->mutable_query()->mutable_list_jobs();
        request->mutable_query()->mutable_job_stubs();
        request->mutable_query()->set_min_index(one.prng.chance(1, 2) ? one.jobs_index : 0);
        request->mutable_query()->set_wait_ns(holder_wait.count());
    }
    request->mutable_authentication()->set_token(tokens_[use.token].secret);
    world.requests.ask(world, std::nullopt, use.server, std::move(request), token_request_timeout,
                       [use](World& later, const Answer& answer) {
                           if (answer.response)
                               later.part<TokenHolders>().check_response(later, use,
                                                                         *answer.response);
                       });
}

void TokenHolders::check_response(World& world, const Use& use, const schema::Response& response) {
    const Token& token = tokens_[use.token];
    if (token.policy_index < world.part<Backups>().restore_index()) return;
    world.judge("access");
    const std::string who = "server " + std::to_string(use.server + 1);
    const std::string what = use.is_write ? "a write" : "a read";
    if (response.failure().code() == static_cast<std::uint32_t>(Errc::permission_denied)) {
        world.marks.add("token.refused");
        if (!token.is_being_revoked && !use.is_stale)
            world.fail("access", who + " refused " + what +
                                     " with a valid token: " + response.failure().message());
        return;
    }
    if (response.has_failure()) return;
    if (!use.is_write) holders_[use.holder].jobs_index = response.index();
    if (!use.incarnations || use.incarnations != total_incarnations(world)) return;
    world.marks.add("token.accepted");
    // Only a read must not return state newer than the revocation. A write that was proposed before
    // the revocation was applied may commit after it.
    const bool shows_later_state =
        !use.is_write && token.revoked_at && response.index() > *token.revoked_at;
    if (shows_later_state || (use.was_revoked && !use.is_stale))
        world.fail("access", who + " accepted " + what + " with a token that was revoked");
}

}  // namespace drover::sim
