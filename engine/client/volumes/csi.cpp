#include "engine/client/volumes/csi.hpp"

#include <algorithm>

#include "engine/client/instants.hpp"
#include "engine/schema/request.pb.h"

namespace drover::client {
namespace {

constexpr Duration plugin_stop_delay_max = std::chrono::minutes{2};
constexpr Duration csi_report_timeout = std::chrono::seconds{10};

}  // namespace

void Csi::add_allocation(const Assignment& assignment, const Config& config) {
    if (config.csi_dir.empty()) return;
    plugins_.add(assignment, config);
    mounts_.add_user(assignment);
}

void Csi::note_running(const TaskKey& key, bool is_recovered, Instant now) {
    mounts_.note_running(key.allocation);
    if (!is_recovered) plugins_.note_started(key, now);
}

void Csi::wake(Instant now, std::set<Uuid>& allocations) {
    plugins_.wake(now, allocations);
    mounts_.wake(allocations);
    for (const auto& [id, limit] : stops_by_) allocations.insert(id);
}

// A plugin outlives the volumes that are leaving with it. A drain makes all of them leave.
bool Csi::holds_stop(const AllocationRunner& runner, Instant now) {
    if (!runner.shutdown().is_requested()) return false;
    const Uuid& id = runner.assignment().id();
    const std::set<std::string> plugins = plugins_.running_in(id);
    if (plugins.empty() ||
        now >= stops_by_.try_emplace(id, after(now, plugin_stop_delay_max)).first->second)
        return false;
    const bool is_drained = runner.assignment().allocation()->desired_transition().migrate();
    return std::ranges::any_of(plugins, [&](const std::string& plugin) {
        return mounts_.has_leaving_volume(plugin, is_drained) || controller_.has_work_for(plugin);
    });
}

Result<bool> Csi::before_settling(AllocationRunner& runner, Turn& turn) {
    plugins_.act_on(runner, turn);
    runner.shutdown().hold(holds_stop(runner, turn.now));
    return mounts_.is_available(runner, turn);
}

void Csi::after_settling(const AllocationRunner& runner, const Turn& turn) {
    mounts_.observe(runner);
    if (plugins_.empty()) return;
    plugins_.observe(runner, turn);
    if (runner.tasks().all_dead()) stops_by_.erase(runner.assignment().id());
}

void Csi::take_work(const schema::CsiWork& work, const Turn& turn) {
    work_ = work;
    last_report_.clear();
    if (lease_ == Lease::awaits_list && !wants_list_) lease_ = Lease::valid;
    mounts_.take_work(work, turn);
    controller_.take_work(work, turn);
}

void Csi::on(const CsiCallEnded& ended, Turn& turn) {
    plugins_.on(ended, turn);
    mounts_.on(ended, turn);
    controller_.on(ended, turn);
}

bool Csi::on(const ResponseReceived& input, Turn& turn) {
    if (report_ != input.ticket) return false;
    report_.reset();
    report_failures_ = input.response->has_failure() ? report_failures_ + 1 : 0;
    if (report_failures_ == 0) return true;
    last_report_.clear();
    report_at_ = after(turn.now, retry_delay(turn.config.retry_first, turn.config.report_retry,
                                             report_failures_, turn.prng));
    return true;
}

void Csi::advance(bool has_lease, const std::set<Uuid>& listed, Post& post, Turn& turn) {
    deadline_.reset();
    if (plugins_.empty() && mounts_.empty() && (!work_ || work_->ByteSizeLong() == 0)) return;
    if (has_lease && lease_ == Lease::none) {
        lease_ = Lease::awaits_list;
        wants_list_ = true;
    }
    CsiStep step{turn, last_call_};
    plugins_.advance(step);
    mounts_.advance(plugins_, step);
    if (lease_ == Lease::valid) controller_.advance(plugins_, step);
    for (const auto& [id, limit] : stops_by_) (void)step.is_due(limit);
    report(listed, post, step);
    deadline_ = step.deadline;
}

void Csi::report(const std::set<Uuid>& listed, Post& post, CsiStep& step) {
    if (!work_ || report_ || !step.is_due(report_at_)) return;
    schema::Request request;
    schema::CsiReport& report = *request.mutable_report_csi();
    plugins_.add_to_report(*work_, listed, report);
    mounts_.add_to_report(report);
    controller_.add_to_report(report);
    const std::string bytes = report.SerializeAsString();
    if (bytes.empty() || std::exchange(last_report_, bytes) == bytes) return;
    report.set_node_id(step.turn.config.node->id());
    report_ = post.send(std::move(request), csi_report_timeout, step.turn);
}

}  // namespace drover::client
