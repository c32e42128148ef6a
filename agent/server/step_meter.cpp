// Derives timings from the engine's state after each step. See step_meter.hpp.
#include "agent/server/step_meter.hpp"

#include <algorithm>
#include <atomic>
#include <deque>

#include "agent/metrics/series_by_labels.hpp"
#include "engine/control/leader/leader.hpp"
#include "engine/schema/entry.pb.h"
#include "engine/schema/objects/declarations.hpp"
#include "engine/server/server.hpp"

namespace drover::agent::metrics {
namespace {

constexpr std::size_t entry_types = 128;  // the types that fit a one-byte varint

// Returns the entry's type, or 0 if it has none. No parsing is needed: `type` is field 1, so
// protobuf writes it first.
std::size_t type_of_entry(const raft::Entry& entry) {
    constexpr char tag_of_type = 0x08;
    const std::string_view bytes = entry.payload();
    if (entry.kind != raft::EntryKind::normal || bytes.size() < 2 || bytes[0] != tag_of_type)
        return 0;
    const std::size_t type = static_cast<unsigned char>(bytes[1]);
    return type < entry_types ? type : 0;
}

// Returns the parent's id for a child of a periodic or parameterized job, so that each child does
// not create series of its own.
std::string job_or_parent(const std::string& id) {
    return id.substr(0, std::min(id.find("/dispatch-"), id.find("/periodic-")));
}

}  // namespace

struct StepMeter::Impl {
    struct Span {
        Instant began, ended;
    };
    // A plan whose log entry is proposed but not yet applied.
    struct Committing {
        std::uint64_t index{};
        bool is_empty{};
        Instant arrived, proposed;
    };
    // Replication latency is sampled by tracking one entry at a time per follower.
    struct Probe {
        Labels labels;
        std::optional<raft::Index> index;
        Instant sent;
    };

    explicit Impl(Intervals configured) : intervals{configured} {
        for (const auto* const field : schema::entry_fields()) {
            const std::string& name = field->options().GetExtension(schema::entry_type).timer();
            if (name == "-") continue;
            of_type.at(static_cast<std::size_t>(field->number())) = &timer("nomad.fsm." + name);
        }
    }

    Series& timer(std::string name) {
        return timers.emplace_back(std::move(name), Series::Kind::timer, intervals);
    }

    // Divides the duration of a step equally among the entries that the step applied.
    void note_applied(const raft::Raft& raft, Span step) {
        const std::uint64_t last = raft.applied_index().value();
        // Entries before the log's first index came with a snapshot, and are not counted.
        const std::uint64_t first =
            std::max(std::exchange(applied, last) + 1, raft.first_index().value());
        if (last < first) return;
        const std::uint64_t count = last - first + 1;
        const double each = milliseconds_of(step.ended - step.began) / static_cast<double>(count);
        all_entries.add(step.ended, each, count);
        const auto type_at = [&](std::uint64_t index) {
            return type_of_entry(raft.log().at(raft::Index{index}));
        };
        for (std::uint64_t index = first; index <= last;) {
            const std::size_t type = type_at(index);
            std::uint64_t alike = 1;
            while (++index <= last && type_at(index) == type) ++alike;
            if (of_type[type] != nullptr) of_type[type]->add(step.ended, each, alike);
        }
    }

    void note_role(const server::Server& engine, Span step) {
        const bool is_elected = engine.raft().leads();
        if (std::exchange(was_elected, is_elected) != is_elected) {
            elected_at = is_elected ? std::optional{step.began} : std::nullopt;
            probes.clear();
        }
        const bool leads = engine.leads();
        if (std::exchange(led, leads) == leads) return;
        committing.clear();
        (leads ? establishing : revoking).add_since(step.began, step.ended);
        if (!leads || !elected_at) return;
        barrier.add_since(*elected_at, step.ended);
        elected_at.reset();
    }

    // Returns the time at which the first plan that this step processed was queued.
    Instant take_arrival(Span step) {
        const Instant arrived = first_arrival.load(std::memory_order_relaxed);
        if (arrived == Instant{} || arrived > step.began) return step.began;
        first_arrival.store(Instant{}, std::memory_order_relaxed);
        return arrived;
    }

    void note_submitted(Instant arrived, Instant now) {
        plan_submit.add_since(arrived, now);
        worker_submit.add_since(arrived, now);
    }

    void note_plans(const control::Doings& doings, Instant arrived, Span step) {
        for (const control::Doings::Plan& plan : doings.plans) {
            if (plan.index != 0)
                committing.push_back({plan.index, plan.is_empty, arrived, step.ended});
            if (plan.is_empty) continue;
            plan_evaluate.add(step.ended, milliseconds_of(step.ended - step.began) /
                                              static_cast<double>(doings.plans.size()));
            if (plan.index == 0) note_submitted(arrived, step.ended);
        }
        for (; !committing.empty() && committing.front().index <= applied; committing.pop_front()) {
            const Committing& done = committing.front();
            if (done.is_empty) {
                worker_update.add_since(done.arrived, step.ended);
                continue;
            }
            plan_apply.add_since(done.proposed, step.ended);
            note_submitted(done.arrived, step.ended);
        }
        for (const Uuid& node : doings.refusing_nodes)
            rejections.add(step.ended, {{"node_id", node.text()}}, {1.0});
    }

    void note_served(const control::Broker::Out& one, Instant now) {
        const schema::Evaluation& evaluation = *one.evaluation;
        broker.add(now,
                   {{"job", job_or_parent(evaluation.job_id())},
                    {"namespace", evaluation.namespace_()},
                    {"eval_type", evaluation.type()},
                    {"triggered_by", evaluation.triggered_by()}},
                   {milliseconds_of(one.dequeued - one.due), milliseconds_of(now - one.dequeued),
                    milliseconds_of(now - one.due)});
    }

    void note_replication(const server::Server& engine, Instant now) {
        const raft::Raft& raft = engine.raft();
        const bool has_appended = std::exchange(appended, raft.last_index()) != raft.last_index();
        if (raft.progress() == nullptr) return;
        if (probes.size() >= raft.progress()->size()) probes.clear();  // a member has left
        for (const auto& [id, progress] : *raft.progress()) {
            if (id == raft.id()) continue;
            Probe& probe = probes[id];
            if (!progress.heard_of_lately()) {
                probe.index.reset();
                continue;
            }
            if (probe.index && progress.match >= *probe.index) {
                replication.add(now, probe.labels, {milliseconds_of(now - probe.sent)});
                probe.index.reset();
            }
            if (probe.index || !has_appended) continue;
            if (probe.labels.empty()) {
                const state::ServerPtr row = engine.view().server(id.value());
                if (!row) continue;
                probe.labels.emplace_back("peer_id", state::to_uuid(row->id()).text());
            }
            probe.index = raft.last_index();
            probe.sent = now;
        }
    }

    const Intervals intervals;
    std::deque<Series> timers;  // filled by the constructor
    std::array<Series*, entry_types> of_type{};
    Series& all_entries = timer("raft.fsm.apply");
    Series& plan_evaluate = timer("nomad.plan.evaluate");
    Series& plan_apply = timer("nomad.plan.apply");
    Series& plan_submit = timer("nomad.plan.submit");
    Series& worker_submit = timer("nomad.worker.submit_plan");
    Series& worker_update = timer("nomad.worker.update_eval");
    Series& barrier = timer("nomad.leader.barrier");
    Series& establishing = timer("nomad.leader.establish_leadership");
    Series& revoking = timer("nomad.leader.revoke_leadership");
    SeriesByLabels broker{
        {"nomad.broker.wait_time", "nomad.broker.process_time", "nomad.broker.response_time"},
        Series::Kind::timer,
        intervals,
        2};
    SeriesByLabels rejections{{"nomad.plan.node_rejected"}, Series::Kind::counter, intervals, 1};
    SeriesByLabels replication{
        {"raft.replication.appendEntries.rpc"}, Series::Kind::timer, intervals, 1};
    std::atomic<Instant> first_arrival{Instant{}};  // Instant{} means that no plan is queued

    // Only the engine's thread uses the members below.
    std::uint64_t applied{};
    raft::Index appended{};
    bool was_elected{}, led{};
    std::optional<Instant> elected_at;
    std::deque<Committing> committing;
    std::map<raft::RaftId, Probe> probes;
};

StepMeter::StepMeter(Intervals intervals) : impl_{std::make_unique<Impl>(intervals)} {}
StepMeter::~StepMeter() = default;

void StepMeter::stepped(const server::Server& engine, Instant now) {
    // The engine's clock was set just before the step, so it marks the start of the step.
    const Impl::Span step{engine.raft().now(), now};
    impl_->note_applied(engine.raft(), step);
    impl_->note_role(engine, step);
    impl_->note_replication(engine, now);
    const Instant arrived = impl_->take_arrival(step);
    const control::Leader* const leader = engine.leader_work();
    if (leader == nullptr) return;
    impl_->note_plans(leader->doings(), arrived, step);
    for (const control::Broker::Out& one : leader->doings().served) impl_->note_served(one, now);
}

void StepMeter::plan_arrived(Instant now) {
    Instant none;
    impl_->first_arrival.compare_exchange_strong(none, now, std::memory_order_relaxed);
}

void StepMeter::report(Instant now, Duration age, Report& to) const {
    for (const Series& series : impl_->timers) series.report(now, age, to);
    for (SeriesByLabels* const family : {&impl_->broker, &impl_->rejections, &impl_->replication})
        family->report(now, age, to);
}

}  // namespace drover::agent::metrics
