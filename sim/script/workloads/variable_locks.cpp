#include "sim/script/workloads/variable_locks.hpp"

#include <algorithm>
#include <utility>

#include "engine/schema/request.pb.h"
#include "engine/state/sealed_secrets.hpp"
#include "sim/script/workloads/backups.hpp"
#include "sim/script/workloads/workload.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

using LockChange = schema::VariableChange;

constexpr Duration lock_request_timeout = std::chrono::seconds{8};
constexpr Duration lock_ttl = std::chrono::seconds{10};
constexpr Duration lock_delay = std::chrono::seconds{1};

bool is_refused_for_its_key(const schema::Response* response) {
    return response != nullptr &&
           state::asks_to_seal_again(response->failure().code(), response->failure().message());
}

// `term` had a leader when the request was sent, so no earlier leader can confirm it with a quorum.
void check_grantor(World& world, const ServerProcess& server, raft::Term term,
                   const schema::Response& response) {
    if (!response.has_variable_written() || response.variable_written().conflict()) return;
    const raft::Raft* const member = server.runs() ? server.consensus() : nullptr;
    if (member != nullptr && member->leads() && member->term() < term)
        world.fail("lock", "server " + std::to_string(server.number() + 1) +
                               " granted a lock although another server had become the leader");
}

}  // namespace

LockHolders::LockHolders(const Scenario& scenario, const Prng& root) {
    for (const ClientLoad& load : clients_of(scenario.clients, "lock-holder"))
        holders_.push_back({load.interval, root.stream("lock holder", holders_.size())});
}

void LockHolders::start(World& world) {
    for (std::size_t i = 0; i < holders_.size(); ++i) act_later(world, i);
}

void LockHolders::act_later(World& world, std::size_t holder) {
    Holder& one = holders_[holder];
    world.after(one.prng.between(one.interval / 2, one.interval * 3 / 2),
                [holder](World& later) { later.part<LockHolders>().act(later, holder); });
}

void LockHolders::act(World& world, std::size_t holder) {
    if (world.part<Workload>().stopped()) return;
    Holder& one = holders_[holder];
    if (key_id_.empty()) return add_key(world, holder);
    if (one.prng.chance(1, 30)) one.lock.clear();  // the holder dies and a new one replaces it
    if (one.lock.empty()) return ask(world, holder, LockChange::ACQUIRE);
    ask(world, holder, one.prng.chance(1, 10) ? LockChange::RELEASE : LockChange::RENEW);
}

void LockHolders::send(World& world, std::size_t holder, schema::Request request,
                       OnAnswer on_answer) {
    Prng& prng = holders_[holder].prng;
    schema::Vouched& vouched = *request.mutable_authentication()->mutable_vouched();
    vouched.set_server(true);
    vouched.set_fresh_secret(Uuid::mint(world.wall(), prng).text());
    const auto server = static_cast<std::uint32_t>(prng.below(world.servers.size()));
    const raft::Term term = world.leader() != nullptr ? world.leader()->term() : raft::Term{};
    world.requests.ask(
        world, std::nullopt, server, std::make_shared<const schema::Request>(std::move(request)),
        lock_request_timeout,
        [holder, server, term, on_answer = std::move(on_answer)](World& later,
                                                                 const Answer& answer) {
            if (answer.response)
                check_grantor(later, later.servers[server], term, *answer.response);
            if (answer.response && !answer.response->has_failure()) on_answer(later, answer);
            if (is_refused_for_its_key(answer.response.get())) {
                // Several clients have each added a root key. Look up the active key, as a real
                // agent would.
                schema::Request list;
                list.mutable_query()->mutable_list_root_keys();
                return later.part<LockHolders>().send(
                    later, holder, std::move(list), [](World& last, const Answer& listed) {
                        last.part<LockHolders>().key_id_.clear();
                        for (const schema::RootKey& key : listed.response->root_keys().keys()) {
                            if (key.state() == "active")
                                last.part<LockHolders>().key_id_ = key.id();
                        }
                    });
            }
            later.part<LockHolders>().act_later(later, holder);
        });
}

// A real agent would generate key material. A placeholder is enough, because the engine never reads
// the material.
void LockHolders::add_key(World& world, std::size_t holder) {
    schema::Request request;
    schema::RootKey& key = *request.mutable_change_root_key()->mutable_add();
    key.set_id(Uuid::mint(world.wall(), holders_[holder].prng).raw());
    key.set_material("simulated");
    send(world, holder, std::move(request), [](World& later, const Answer& answer) {
        later.part<LockHolders>().key_id_ = answer.response->root_keys().keys(0).id();
    });
}

void LockHolders::ask(World& world, std::size_t holder, Operation operation) {
    Holder& one = holders_[holder];
    schema::Request request;
    request.mutable_change_variable()->set_operation(operation);
    schema::Variable& variable = *request.mutable_change_variable()->mutable_variable();
    variable.set_path("leader");
    variable.set_key_id(key_id_);
    variable.mutable_lock()->set_id(one.lock);
    variable.mutable_lock()->set_ttl(lock_ttl.count());
    variable.mutable_lock()->set_lock_delay(lock_delay.count());
    if (operation == LockChange::RELEASE) {
        if (lease_ && lease_->lock == one.lock) lease_->is_released = true;
        one.lock.clear();
    }
    send(world, holder, std::move(request),
         [holder, operation, sent = world.now()](World& later, const Answer& answer) {
             const schema::VariableWritten& written = answer.response->variable_written();
             if (written.conflict() || operation == LockChange::RELEASE) {
                 later.part<LockHolders>().holders_[holder].lock.clear();
             } else {
                 later.part<LockHolders>().granted(later, holder, written.variable(), sent);
             }
         });
}

void LockHolders::granted(World& world, std::size_t holder, const schema::Variable& variable,
                          Instant sent) {
    const std::string& lock = holders_[holder].lock = variable.lock().id();
    const std::uint64_t restored_at = world.part<Backups>().restore_index();
    if (variable.modify_index() < restored_at) return;
    if (lease_ && lease_->index < restored_at) lease_.reset();
    world.judge("lock");
    const Instant until = sent + lock_ttl;
    if (lease_ && lease_->lock == lock) {
        lease_->until = std::max(lease_->until, until);
        return;
    }
    // A response may arrive after the next holder's response. That is harmless if the earlier lease
    // has already expired.
    const bool is_overtaken = lease_ && variable.modify_index() < lease_->index;
    const Instant other_until = is_overtaken ? until : lease_.value_or(Lease{}).until;
    if (lease_ && (is_overtaken || !lease_->is_released)) {
        if (world.now() < other_until)
            return world.fail("lock", "two clients hold the lock at once");
        world.marks.add("lock.expired");
    }
    if (is_overtaken) return;
    lease_ = Lease{lock, variable.modify_index(), until};
    world.marks.add("lock.acquired");
}

}  // namespace drover::sim
