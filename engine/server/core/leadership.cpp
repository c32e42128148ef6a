// Leadership as a server lives it: taking up and dropping the leader's work, and proposing. See
// core.hpp.
#include <google/protobuf/arena.h>

#include <algorithm>
#include <utility>

#include "engine/schema/wire/decoding.hpp"
#include "engine/schema/wire/wire_checks.hpp"
#include "engine/server/core/core.hpp"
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

}  // namespace

Instant Server::Core::Leadership::next_deadline() const {
    Instant next = steering.next_deadline();
    for (const auto& other : {leader.next_deadline(), next_level_check, expiries.next_deadline()}) {
        if (other) next = std::min(next, *other);
    }
    return next;
}

void Server::Core::drop_leaders_work() {
    leadership_.reset();
    plans_.forget_lanes();
}

void Server::Core::follow_role(Step& step) {
    if (leadership_ && (!raft_.leads() || raft_.term() != leadership_->term)) drop_leaders_work();
    // The leader predicts the state from its own proposals. Entries that were proposed behind a
    // restore are not among them, so they must be applied first.
    if (!leadership_ && raft_.leads() &&
        raft::Index{view().applied_index()} == raft_.last_index() &&
        raft_.term_at(raft::Index{view().applied_index()}) == raft_.term()) {
        take_up_leaders_work(step);
    }
    const auto leader = group().leader();
    if (leader == known_leader_) return;
    known_leader_ = leader;
    leader_changed(step);
}

void Server::Core::take_up_leaders_work(Step& step) {
    const raft::Term term = raft_.term();
    // A restore begins the leader's work again in the same term, and must not repeat its short IDs.
    const std::uint64_t restore = view().table_index(state::Table::restoration_pieces) - 1;
    const Prng prng = prng_.stream("leader", term.value() + (restore << 32U));
    leadership_ = Leadership{
        term,
        {config_.control, state_.config(), prng, view(), step.moment()},
        {{config_.control.autopilot, config_.raft.heartbeat_interval(), step.now}, step.now},
        step.now,
        {config_.acl, view(), step.now},
        step.now + first_level_timeout};
    offer_workers();
    retry_held(step);
    again_ = true;
}

void Server::Core::work_as_leader(Step& step) {
    if (!leadership_) return;
    // What is not proposed now is due again later.
    for (const auto& entry : leadership_->expiries.due(view(), step.now, {step.wall, id_prng_}))
        (void)propose(step, entry, std::nullopt);
    while (leadership_) {
        control::Leader& leader = leadership_->leader;
        control::Orders orders = leader.work(view(), step.moment());
        if (orders.empty()) return;
        for (const control::EntryPtr& entry : orders.proposals) {
            if (!propose(step, entry, std::nullopt)) leader.refused(entry, step.moment());
        }
        if (orders.plan) order_plan(step, *orders.plan);
    }
}

Result<raft::Receipt> Server::Core::propose(Step& step, const control::EntryPtr& drafted,
                                            std::optional<RequestKey> request) {
    // The leader has decided on a state that is about to be replaced.
    if (!request && leadership_ && view().applied_index() < leadership_->restore_index)
        return fail(Errc::overloaded, "a snapshot is being restored");
    control::EntryPtr entry = with_settings(drafted, config_, view());
    if (auto allowed = check_level(view(), *entry); !allowed)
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
    const auto receipt = raft_.propose(step.now, raft::SharedBytes{std::move(payload)});
    if (!receipt) return receipt;
    slots_.put(*receipt, entry, request);
    if (!leadership_) return receipt;
    leadership_->leader.proposed(receipt->index.value(), entry);
    if (entry->has_restore_state()) leadership_->restore_index = receipt->index.value();
    return receipt;
}

// A new cluster begins at the level that all of its servers support: there is nothing yet that
// going back could lose. From then on it rises at an operator's word, or where the configuration
// says so.
void Server::Core::raise_level(Step& step) {
    if (!leadership_) return;
    std::optional<Instant>& next_check = leadership_->next_level_check;
    if (!next_check || step.now < *next_check) return;
    next_check.reset();
    if (view().feature_level() != 0 && !config_.finalize_upgrades) return;
    // Our own row may be from before a change of our release.
    if (!registration_.is_known(group(), *config_.self)) return;
    const auto level = next_common_level(group());
    if (!level) return;
    const auto entry = control::new_entry({step.wall, id_prng_});
    entry->mutable_change_feature_level()->set_level(*level);
    control::seal(*entry);
    if (!propose(step, entry, std::nullopt)) next_check = step.now + level_retry_interval;
}

}  // namespace drover::server
