// One thread that waits for any number of executors to end and says so, or that they have not ended
// in time. It never kills anything: letting go of it leaves every task running.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "drivers/shared/os/process.hpp"

namespace drover::drivers {

class ExitWatcher {
public:
    using Callback = std::function<void()>;
    using Clock = std::chrono::steady_clock;

    ExitWatcher();
    ExitWatcher(const ExitWatcher&) = delete;
    ExitWatcher& operator=(const ExitWatcher&) = delete;
    ~ExitWatcher();

    // Calls back once, on the watcher's thread, when the process has ended, which may be already.
    // A later watch of the same name replaces the earlier one. Fails when the host is out of
    // descriptors: the process is then not watched.
    [[nodiscard]] Result<void> watch(const std::string& name, const ProcessId& process,
                                     Callback on_end);
    void forget(const std::string& name);
    // Calls back once at that time, on the watcher's thread, where the process is still watched
    // then. Another reminder of the same name may bring it forward, never put it off.
    void remind(const std::string& name, Clock::time_point at, Callback callback);

private:
    struct Watch {
        std::string name;
        UniqueFd process;  // invalid when the process had ended before it could be watched
        Callback on_end;
        std::optional<Clock::time_point> remind_at{};
        Callback on_reminder{};
    };

    void run();
    void wake() const;
    void remove_locked(const std::string& name);
    [[nodiscard]] std::vector<Callback> take_ended(std::vector<std::uint64_t> ended);
    [[nodiscard]] std::vector<Callback> take_reminders();
    [[nodiscard]] int wait_ms();

    UniqueFd epoll_;
    UniqueFd wake_;
    std::mutex mutex_;
    std::map<std::uint64_t, Watch> watches_;
    std::map<std::string, std::uint64_t> numbers_;
    std::vector<std::uint64_t> ended_already_;
    std::set<std::pair<Clock::time_point, std::uint64_t>> reminders_;  // with the watch's number
    std::uint64_t next_number_ = 1;  // 0 is the wake-up descriptor
    bool stopping_ = false;
    std::thread thread_;
};

}  // namespace drover::drivers
