#include "agent/server/backups/snapshot_host.hpp"

#include "agent/config/config.hpp"
#include "agent/rpc/pending_response.hpp"
#include "engine/base/percent_encoding.hpp"
#include "engine/schema/json.hpp"
#include "engine/schema/request.pb.h"
#include "engine/server/snapshots/snapshot.hpp"

namespace drover::agent {
namespace {

Result<void> verify_snapshot(const std::string& bytes) {
    const auto loaded = server::load_snapshot(bytes, {});
    if (loaded) return {};
    // The file of a later release is not damaged.
    return fail(loaded.error().code == Errc::unsupported ? Errc::unsupported : Errc::corrupt,
                loaded.error().message);
}

}  // namespace

SnapshotHost::SnapshotHost(const Config& config, FrontEnd& front_end)
    : config_{config},
      front_end_{front_end},
      store_{config.snapshot_schedule.s3.empty()
                 ? folder_store(config.snapshot_schedule.path)
                 : s3_store(config.snapshot_schedule.s3, stopping_)} {}

control::SnapshotRules SnapshotHost::rules() const {
    return {config_.snapshot_schedule.interval, config_.snapshot_schedule.retain,
            "drover-" + percent_encoded(config_.region) + "-"};
}

void SnapshotHost::run(control::SnapshotWork work, std::function<void(Outcome)> then) {
    worker_.deliver([this, work = std::move(work), then = std::move(then)] {
        Outcome outcome = perform(work);
        if (!stopping_) then(std::move(outcome));
    });
}

void SnapshotHost::stop() {
    stopping_ = true;
    stopped_.request_stop();
    worker_.stop();
}

Result<void> SnapshotHost::save(const std::string& name) {
    schema::Request request;
    request.mutable_query()->mutable_snapshot();
    PendingResponse pending;
    front_end_.ask_as_server(std::move(request), pending.callback());
    const auto response = pending.wait(std::chrono::minutes{10}, stopped_.get_token());
    if (!response) return fail(Errc::timed_out, "the server has not made it in time");
    if (response->has_failure()) return fail(Errc::internal, response->failure().message());
    if (response->snapshot_file().size() > SnapshotStore::file_bytes_max)
        return fail(Errc::internal, "it is larger than 2 GiB; run `drover system gc`");
    return store_->write(name, response->snapshot_file());
}

SnapshotHost::Outcome SnapshotHost::perform(const control::SnapshotWork& work) {
    using Kind = control::SnapshotWork::Kind;
    if (work.kind == Kind::list) return store_->list(work.name);
    const Result<void> done = work.kind == Kind::save ? save(work.name)
                              : work.kind == Kind::verify
                                  ? store_->read(work.name).and_then(verify_snapshot)
                                  : store_->remove(work.name);
    return done.map([] { return std::vector<std::string>{}; });
}

void SnapshotHost::publish(std::optional<control::SnapshotStatus> status) {
    const std::lock_guard lock{mutex_};
    status_ = std::move(status);
}

std::optional<control::SnapshotStatus> SnapshotHost::status() const {
    const std::lock_guard lock{mutex_};
    return status_;
}

std::string SnapshotHost::status_json() const {
    const SnapshotScheduleBlock& block = config_.snapshot_schedule;
    const control::SnapshotStatus known = status().value_or(control::SnapshotStatus{});
    return schema::print_json(
        schema::JsonValue::Object{{"Enabled", block.is_enabled()},
                                  {"Location", store_->location()},
                                  {"Interval", block.interval.count()},
                                  {"Retain", static_cast<std::int64_t>(block.retain)},
                                  {"Kept", static_cast<std::int64_t>(known.kept)},
                                  {"Newest", known.newest},
                                  {"NewestTime", known.newest.empty() ? 0 : known.since.value()},
                                  {"Error", known.error}});
}

}  // namespace drover::agent
