#include "engine/client/volumes/csi_controller.hpp"

#include <algorithm>

#include "engine/client/instants.hpp"
#include "engine/schema/node.pb.h"

namespace drover::client {
namespace {

constexpr std::size_t controller_calls_max = 32;  // at the same time
// An operator waits for the result, so a request is retried only this long. A call that hangs gets
// a second attempt.
constexpr Duration operation_retry_time = std::chrono::seconds{150};
constexpr std::uint32_t operation_attempts_max = 10;
constexpr std::size_t csi_results_bytes_max = std::size_t{256}
                                              << 10;  // later ones wait for the next report

}  // namespace

void CsiController::take_work(const schema::CsiWork& work, const Turn& turn) {
    for (auto& [key, job] : jobs_) job.is_listed = false;
    for (const schema::CsiOperation& operation : work.operations()) {
        const Job job{.operation = operation, .gives_up_at = after(turn.now, operation_retry_time)};
        jobs_.try_emplace(operation.id(), job).first->second.is_listed = true;
    }
    std::map<std::pair<std::string, std::string>, const schema::CsiVolume*> volumes;
    for (const schema::CsiVolume& one : work.volumes())
        volumes[{one.namespace_(), one.id()}] = &one;
    for (const schema::CsiAttachment& attachment : work.attachments()) {
        const schema::CsiVolume* const volume =
            volumes[{attachment.namespace_(), attachment.volume_id()}];
        if (volume == nullptr || attachment.controller_id() != turn.config.node->id()) continue;
        Job& job = jobs_[volume->uid() + attachment.node_id() +
                         std::to_string(attachment.assigned_index())];
        *job.operation.mutable_request()->mutable_volume() = *volume;
        job.attachment = attachment;
        job.is_listed = true;
    }
}

void CsiController::on(const CsiCallEnded& ended, Turn& turn) {
    for (auto& [key, job] : jobs_) {
        if (!job.caller.awaits(ended)) continue;
        schema::CsiResult result;
        const GrpcStatus status = job.is_operation()
                                      ? read_result(job.operation.request(), ended, result)
                                      : read_result(job.attachment, ended, result);
        if (status.ok()) {
            job.caller.succeed();
            result.set_warning(CsiRedaction{job.volume(), job.attachment}.apply(result.warning()));
            job.result = std::move(result);
            continue;
        }
        job.caller.fail(status, turn);
        if (job.is_operation() &&
            (!status.is_transient() || job.caller.failures() >= operation_attempts_max)) {
            job.result.emplace().set_error(job.caller.error());
            job.result->set_found_nothing(status.code == GrpcCode::not_found);
        }
    }
}

// The specification allows one call for a volume at a time.
void CsiController::advance(const CsiPlugins& plugins, CsiStep& step) {
    std::erase_if(jobs_, [](const auto& one) {
        return !one.second.is_listed && !one.second.caller.is_busy();
    });
    const auto lock_of = [](const Job& job) {
        return job.volume().uid().empty() ? job.operation.id() : job.volume().uid();
    };
    std::set<std::string> busy;
    for (const auto& [key, job] : jobs_) {
        if (job.caller.is_busy()) busy.insert(lock_of(job));
    }
    for (auto& [key, job] : jobs_) {
        if (job.result || job.caller.is_busy()) continue;
        if (job.is_operation() && step.is_due(job.gives_up_at)) {
            job.result.emplace().set_error(
                job.caller.error().empty()
                    ? "the controller plugin is unhealthy or busy; try again later"
                    : job.caller.error());
            continue;
        }
        const CsiEndpoint* const plugin = plugins.controller(job.volume().plugin_id());
        if (plugin == nullptr || busy.size() >= controller_calls_max ||
            !job.caller.is_ready(step) || !busy.insert(lock_of(job)).second)
            continue;
        job.caller.send(job.is_operation() ? controller_call(job.operation.request())
                                           : controller_call(job.volume(), job.attachment, *plugin),
                        *plugin, step, {job.volume(), job.attachment});
    }
}

void CsiController::add_to_report(schema::CsiReport& report) const {
    std::size_t bytes = 0;
    for (const auto& [key, job] : jobs_) {
        const bool has_new_error = !job.is_operation() && !job.caller.error().empty() &&
                                   job.caller.error() != job.attachment.controller_error();
        if (!job.is_listed || (!job.result && !has_new_error) || bytes > csi_results_bytes_max)
            continue;
        schema::CsiResult result = job.result.value_or(schema::CsiResult{});
        if (!job.result) result.set_error(job.caller.error());
        bytes += result.ByteSizeLong() + job.volume().id().size() + key.size();
        if (job.is_operation()) {
            auto& one = *report.add_operations();
            one.set_id(job.operation.id());
            *one.mutable_result() = std::move(result);
            continue;
        }
        auto& one = *report.add_attachments();
        one.set_namespace_(job.attachment.namespace_());
        one.set_volume_id(job.attachment.volume_id());
        one.set_node_id(job.attachment.node_id());
        one.set_assigned_index(job.attachment.assigned_index());
        *one.mutable_result() = std::move(result);
    }
}

bool CsiController::has_work_for(const std::string& plugin) const {
    return std::ranges::any_of(jobs_, [&](const auto& one) {
        return one.second.is_listed && one.second.volume().plugin_id() == plugin;
    });
}

}  // namespace drover::client
