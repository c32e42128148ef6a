#include "drivers/shared/process/exit_watcher.hpp"

#include <utility>

#include "drivers/shared/process/process_watch.hpp"

namespace drover::drivers {

Result<void> ExitWatcher::watch(const std::string& name, const ProcessId& process,
                                Callback on_end) {
    const std::lock_guard guard{mutex_};
    Watch watch{next_number_++, {}, std::move(on_end)};
    const auto report = [this, name, number = watch.number] { report_end(name, number); };
    if (auto watched = watch_end_of(process, strand_, report)) {
        watch.process = std::move(*watched);
    } else if (watched.error().code == Errc::not_found) {
        strand_.post(report);
    } else {
        return tl::unexpected{watched.error()};
    }
    remove_locked(name);
    watches_.emplace(name, std::move(watch));
    return {};
}

void ExitWatcher::forget(const std::string& name) {
    const std::lock_guard guard{mutex_};
    remove_locked(name);
}

void ExitWatcher::remove_locked(const std::string& name) {
    const auto found = watches_.find(name);
    if (found == watches_.end()) return;
    strand_.cancel(found->second.reminder);
    watches_.erase(found);
}

void ExitWatcher::report_end(const std::string& name, std::uint64_t number) {
    Callback on_end;
    {
        const std::lock_guard guard{mutex_};
        const auto found = watches_.find(name);
        if (found == watches_.end() || found->second.number != number) return;
        on_end = std::move(found->second.on_end);
        remove_locked(name);
    }
    on_end();
}

void ExitWatcher::remind(const std::string& name, Clock::time_point at, Callback callback) {
    const std::lock_guard guard{mutex_};
    const auto found = watches_.find(name);
    if (found == watches_.end()) return;
    Watch& watch = found->second;
    if (watch.remind_at && *watch.remind_at <= at) return;
    strand_.cancel(watch.reminder);
    watch.remind_at = at;
    watch.reminder = strand_.after(at - Clock::now(), [this, name, at, then = std::move(callback)] {
        if (take_reminder(name, at)) then();
    });
}

bool ExitWatcher::take_reminder(const std::string& name, Clock::time_point at) {
    const std::lock_guard guard{mutex_};
    const auto found = watches_.find(name);
    if (found == watches_.end() || found->second.remind_at != at) return false;
    found->second.remind_at.reset();
    return true;
}

}  // namespace drover::drivers
