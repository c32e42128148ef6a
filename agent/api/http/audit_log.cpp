// The audit log's buffer, filters and writer. See audit_log.hpp.
#include "agent/api/http/audit_log.hpp"

#include <algorithm>
#include <atomic>
#include <charconv>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include "agent/log/rotating_file.hpp"
#include "engine/policy/glob.hpp"
#include "engine/schema/json/json_text.hpp"
#include "io/runtime/buffer_bytes.hpp"
#include "io/runtime/clock.hpp"
#include "io/runtime/strand.hpp"

namespace drover::agent {
namespace {

constexpr Duration gathering_time = std::chrono::milliseconds{100};
// The log is not synced after each batch, because that would compete with the Raft log's syncs.
constexpr Duration audit_sync_interval = std::chrono::seconds{1};
// An enforced log rejects new requests above the first limit. The space up to the second limit is
// reserved for requests that were already admitted.
constexpr std::size_t admitting_bytes_max = std::size_t{8} << 20;
constexpr std::size_t waiting_bytes_max = std::size_t{16} << 20;

class Patterns {
public:
    explicit Patterns(const std::vector<std::string>& texts) {
        for (const std::string& text : texts) globs_.emplace_back(text);
    }
    [[nodiscard]] bool match(std::string_view text) const {
        return std::ranges::any_of(globs_, [&](const acl::Glob& one) { return one.matches(text); });
    }

private:
    std::vector<acl::Glob> globs_;
};

struct LineFilter {
    Patterns endpoints, stages, operations;
};

Result<mode_t> audit_mode(const std::string& text) {
    mode_t mode = 0;
    const char* const end = text.data() + text.size();
    const auto [stop, error] = std::from_chars(text.data(), end, mode, 8);
    if (error == std::errc{} && stop == end && mode <= 0777U && (mode & 0200U) != 0) return mode;
    return fail(Errc::invalid_argument,
                "audit.sink.mode is \"" + text +
                    "\"; write an octal mode that lets the owner write, such as \"0600\"");
}

void warn_if_ineffective(const AuditBlock::Filter& filter, const AuditLog::Warn& warn) {
    if (filter.endpoints.empty() || filter.stages.empty() || filter.operations.empty()) {
        warn(
            "an audit.filter has no effect, because endpoints, stages or operations is empty; "
            "write [\"*\"] for all");
    }
    for (const std::string& stage : filter.stages) {
        const acl::Glob glob{stage};
        if (glob.matches(stage_name(AuditStage::received)) ||
            glob.matches(stage_name(AuditStage::complete)))
            continue;
        warn("audit.filter.stages: \"" + stage +
             "\" has no effect; write OperationReceived, OperationComplete or *");
    }
}

std::string line_for_dropped(std::uint64_t count) {
    return R"({"created_at":")" + schema::rfc3339_text(io::wall_now().value()) +
           R"(","event_type":"dropped","payload":{"lines":)" + std::to_string(count) + "}}\n";
}

}  // namespace

std::string_view stage_name(AuditStage stage) {
    return stage == AuditStage::received ? "OperationReceived" : "OperationComplete";
}

struct AuditLog::Impl {
    Impl(std::filesystem::path path, mode_t mode, const AuditBlock& settings, Warn on_warning)
        : file{std::move(path),
               mode,
               {settings.rotate_duration, settings.rotate_bytes, settings.rotate_max_files}},
          is_enforced{settings.delivery_guarantee == "enforced"},
          warn{std::move(on_warning)} {}

    // Requires the mutex.
    void plan_flush() {
        if (!std::exchange(is_planned, true))
            strand.after(gathering_time, [this] { flush(false); });
    }

    void flush(bool is_last) {
        std::unique_lock lock{mutex};
        taken += std::exchange(waiting, {});
        if (dropped > 0 && !is_failing) taken += line_for_dropped(std::exchange(dropped, 0));
        lock.unlock();
        note(write(taken, is_last));
        lock.lock();
        unwritten_bytes = gauge = taken.size() + waiting.size();
        is_planned = false;
        if (is_failing || is_unsynced || dropped > 0 || !waiting.empty()) plan_flush();
    }

    Result<void> write(std::string& lines, bool is_last) {
        if (!lines.empty() || is_failing) {
            is_unsynced = true;
            if (auto written = file.append(lines); !written) return written;
        }
        if (!is_last && !is_failing && io::now() - synced_at < audit_sync_interval) return {};
        synced_at = io::now();
        is_unsynced = false;
        return file.sync();
    }

    void note(const Result<void>& outcome) {
        const bool fails = !outcome;
        if (is_failing.exchange(fails) == fails) return;
        if (!fails) return warn("the audit log can be written again");
        warn("the audit log cannot be written: " + outcome.error().message +
             (is_enforced ? "; requests are refused until it works"
                          : "; its lines are dropped once the buffer is full"));
    }

    RotatingFile file;  // only the strand uses these four members
    std::string taken;  // from `waiting`, but not yet written
    Instant synced_at{};
    bool is_unsynced{};
    const bool is_enforced;
    const Warn warn;
    std::vector<LineFilter> filters;
    std::atomic<bool> is_failing{false};
    std::atomic<std::size_t> unwritten_bytes{0};
    std::mutex mutex;  // guards the members below
    std::string waiting;
    io::BufferBytes<io::Buffer::audit_log> gauge;
    std::uint64_t dropped{};
    bool is_planned{};
    io::Strand strand;
};

Result<std::shared_ptr<AuditLog>> AuditLog::open(const AuditBlock& settings,
                                                 const std::string& data_dir, Warn warn) {
    const auto mode = audit_mode(settings.mode);
    if (!mode) return tl::unexpected{mode.error()};
    std::error_code ignored;  // on error the path is empty, so opening it fails
    auto path = std::filesystem::absolute(
        settings.path.empty() ? data_dir + "/audit/audit.log" : settings.path, ignored);
    auto impl = std::make_unique<Impl>(std::move(path), *mode, settings, std::move(warn));
    for (const AuditBlock::Filter& filter : settings.filters) {
        warn_if_ineffective(filter, impl->warn);
        impl->filters.push_back(
            {Patterns{filter.endpoints}, Patterns{filter.stages}, Patterns{filter.operations}});
    }
    const auto opened = impl->file.open();
    if (!opened && impl->is_enforced) {
        return fail(opened.error().code, "audit.sink.path: " + opened.error().message +
                                             "; name a file that this agent may write");
    }
    impl->note(opened);
    if (!opened) {
        const std::lock_guard lock{impl->mutex};
        impl->plan_flush();
    }
    return std::shared_ptr<AuditLog>{new AuditLog{std::move(impl)}};
}

AuditLog::AuditLog(std::unique_ptr<Impl> impl) : impl_{std::move(impl)} {}

AuditLog::~AuditLog() {
    impl_->strand.stop();
    impl_->flush(true);
}

bool AuditLog::wants(AuditStage stage, std::string_view operation,
                     std::string_view endpoint) const {
    return std::ranges::none_of(impl_->filters, [&](const LineFilter& filter) {
        return filter.stages.match(stage_name(stage)) && filter.operations.match(operation) &&
               filter.endpoints.match(endpoint);
    });
}

bool AuditLog::admits_requests() const {
    return !impl_->is_enforced ||
           (!impl_->is_failing && impl_->unwritten_bytes < admitting_bytes_max);
}

void AuditLog::add(std::string_view line) {
    const std::lock_guard lock{impl_->mutex};
    impl_->plan_flush();
    if (impl_->unwritten_bytes + line.size() > waiting_bytes_max) {
        ++impl_->dropped;
        return;
    }
    impl_->waiting += line;
    impl_->gauge = impl_->unwritten_bytes += line.size();
}

}  // namespace drover::agent
