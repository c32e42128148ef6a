#include "engine/server/core/leadership.hpp"

#include <google/protobuf/arena.h>

#include <algorithm>
#include <set>
#include <utility>

#include "engine/base/sometimes.hpp"
#include "engine/schema/wire/decoding.hpp"
#include "engine/schema/wire/wire_checks.hpp"
#include "engine/server/members/feature_level.hpp"
#include "engine/state/features.hpp"

namespace drover::server {
namespace {

constexpr Duration level_retry_interval = std::chrono::seconds{1};

bool makes_job_version(const schema::Entry& entry) {
    return entry.has_register_job() || entry.has_deregister_job() ||
           entry.change_deployment().has_revert_to();
}

// What only this server is set to must reach the others in the entry.
control::EntryPtr with_settings(control::EntryPtr entry, const Config& config,
                                const state::StateView& view) {
    if (config.tracked_job_versions == state::usual_tracked_job_versions) return entry;
    if (state::effective_level(view.feature_level()) < state::versions_level ||
        !makes_job_version(*entry)) {
        return entry;
    }
    auto told = std::make_shared<schema::Entry>(*entry);
    told->set_tracked_job_versions(config.tracked_job_versions);
    control::seal(*told);
    return told;
}

// Decodes the payload as a follower will. Returns the defect where Protobuf refuses it.
std::optional<std::string> decoding_defect(const std::string& payload) {
    if (schema::is_plain(payload, *schema::Entry::descriptor())) return std::nullopt;
    google::protobuf::Arena arena;
    if (google::protobuf::Arena::CreateMessage<schema::Entry>(&arena)->ParseFromString(payload))
        return std::nullopt;
    return schema::find_defect(payload, *schema::Entry::descriptor())
        .value_or("its bytes are malformed");
}

// A restore begins the leader's work again in the same term, and must not repeat its short IDs.
Prng stream_of_term(const StepContext& step, const Prng& prng) {
    const std::uint64_t restore = step.view().table_index(state::Table::restoration_pieces) - 1;
    return prng.stream("leader", step.raft.term().value() + (restore << 32U));
}

}  // namespace

Leadership::Leadership(const StepContext& step, const Prng& prng)
    : term_{step.raft.term()},
      leader_{step.config.control, step.state.config(), stream_of_term(step, prng), step.view(),
              step.moment()},
      steering_{{step.config.control.autopilot, step.config.raft.heartbeat_interval(), step.now},
                step.now},
      next_level_check_{step.now},
      expiries_{step.config.acl, step.view(), step.now},
      first_level_deadline_{step.now + first_level_timeout} {
    offer_workers(step);
}

Instant Leadership::next_deadline() const {
    Instant next = steering_.next_deadline();
    for (const auto& other :
         {leader_.next_deadline(), next_level_check_, expiries_.next_deadline()}) {
        if (other) next = std::min(next, *other);
    }
    return next;
}

void Leadership::work(StepContext& step, Planning& planning) {
    steer_members(step);
    raise_level(step);
    // What is not proposed now is due again later.
    for (const auto& entry : expiries_.due(step.view(), step.now, step.mint()))
        (void)propose(step, entry, std::nullopt);
    while (true) {
        control::Orders orders = leader_.work(step.view(), step.moment());
        if (orders.empty()) return;
        for (const control::EntryPtr& entry : orders.proposals) {
            if (!propose(step, entry, std::nullopt)) leader_.refused(entry, step.moment());
        }
        if (orders.plan) planning.order_plan(step, leader_, term_, *orders.plan);
    }
}

const char* Leadership::reason_to_hold(const StepContext& step,
                                       const schema::Request& request) const {
    if (step.now < first_level_deadline_ && needs_first_level(step.view(), request))
        return "the new cluster has not agreed on its feature level yet; try again";
    // A write that is drafted from the present state would be applied to the restored one.
    if (step.view().applied_index() < restore_index_) {
        SOMETIMES("server.write_awaits_restore");
        return "a snapshot is being restored; try again";
    }
    return nullptr;
}

Result<raft::Receipt> Leadership::propose(StepContext& step, const control::EntryPtr& drafted,
                                          std::optional<RequestKey> request) {
    // The leader has decided on a state that is about to be replaced.
    if (!request && step.view().applied_index() < restore_index_)
        return fail(Errc::overloaded, "a snapshot is being restored");
    control::EntryPtr entry = with_settings(drafted, step.config, step.view());
    if (auto allowed = check_level(step.view(), *entry); !allowed)
        return tl::unexpected{allowed.error()};
    auto payload = std::make_shared<std::string>();
    entry->SerializeToString(payload.get());
    if (const auto defect = decoding_defect(*payload)) {
        // The leader's own work has no caller who could correct it, and would be retried for ever.
        auto repaired = std::make_shared<schema::Entry>();
        if (request || !schema::parse_repairing(*payload, *repaired))
            return fail(Errc::invalid_argument, "the write cannot be stored: " + *defect);
        step.report(Severity::warning, "an entry of the leader was repaired: " + *defect);
        repaired->SerializeToString(payload.get());
        entry = std::move(repaired);
    }
    const auto receipt = step.raft.propose(step.now, raft::SharedBytes{std::move(payload)});
    if (!receipt) return receipt;
    step.proposals.put(*receipt, entry, request);
    leader_.proposed(receipt->index.value(), entry);
    if (entry->has_restore_state()) restore_index_ = receipt->index.value();
    return receipt;
}

void Leadership::applied(const StepContext& step, std::uint64_t index, const schema::Entry& command,
                         const state::ApplyResult& result) {
    leader_.applied(index, command, result, step.view(), step.moment());
    expiries_.applied(command, result.changes, step.view(), step.now);
    if (!result.changes.of<state::Servers>().empty()) next_level_check_ = step.now;
}

void Leadership::servers_changed(const StepContext& step) {
    offer_workers(step);
    steering_.compare_again(step.now);
}

// Whoever says that it has workers knows the messages; at this level it cannot have gone back since
// to a release that does not. The leader's own first worker is its own lane.
void Leadership::offer_workers(const StepContext& step) {
    std::set<control::Worker> workers;
    if (step.view().feature_level() >= state::workers_level) {
        for (const state::ServerPtr& server : step.view().servers()) {
            const raft::RaftId id{server->raft_id()};
            if (!step.raft.conf().contains(id) || server->departure() != schema::STAYS) continue;
            // What the table says of ourselves may be from before a restart.
            const bool here = id == step.raft.id();
            const std::uint32_t count = (here ? *step.config.self : *server).schedulers();
            for (std::uint32_t number = here ? 1 : 0; number < count; ++number) {
                workers.insert({number, id.value()});
            }
        }
    }
    leader_.offer(std::move(workers));
}

void Leadership::on(const PlanResponse& response) {
    if (response.term == term_) {
        SOMETIMES("server.follower_plan_arrives");
        leader_.plan_computed(response.work, response.output);
    }
}

// A new cluster begins at the level that all of its servers support: there is nothing yet that
// going back could lose. From then on it rises at an operator's word, or where the configuration
// says so.
void Leadership::raise_level(StepContext& step) {
    if (!next_level_check_ || step.now < *next_level_check_) return;
    next_level_check_.reset();
    if (step.view().feature_level() != 0 && !step.config.finalize_upgrades) return;
    // Our own row may be from before a change of our release.
    if (!step.members.is_registered(step.group(), *step.config.self)) return;
    const auto level = next_common_level(step.group());
    if (!level) return;
    const auto entry = control::new_entry(step.mint());
    entry->mutable_change_feature_level()->set_level(*level);
    control::seal(*entry);
    if (!propose(step, entry, std::nullopt)) next_level_check_ = step.now + level_retry_interval;
}

}  // namespace drover::server
