// Waits for any number of executors to end and says so, or that they have not ended
// in time. It never kills anything: letting go of it leaves every task running.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "io/os/processes/process.hpp"
#include "io/runtime/strand.hpp"

namespace drover::drivers {

class ExitWatcher {
public:
    using Callback = std::function<void()>;
    using Clock = std::chrono::steady_clock;

    ExitWatcher() = default;
    ~ExitWatcher() { strand_.stop(); }
    ExitWatcher(const ExitWatcher&) = delete;
    ExitWatcher& operator=(const ExitWatcher&) = delete;

    // Calls back once, on the watcher's strand, when the process has ended, which may be already.
    // A later watch of the same name replaces the earlier one. Fails when the host is out of
    // descriptors: the process is then not watched.
    [[nodiscard]] Result<void> watch(const std::string& name, const ProcessId& process,
                                     Callback on_end);
    void forget(const std::string& name);
    // Calls back once at that time, on the watcher's strand, where the process is still watched
    // then. Another reminder of the same name may bring it forward, never put it off.
    void remind(const std::string& name, Clock::time_point at, Callback callback);

private:
    struct Watch {
        std::uint64_t number{};  // tells it from an earlier watch of the same name
        std::shared_ptr<void> process;  // see process_watch.hpp
        Callback on_end;
        std::optional<Clock::time_point> remind_at{};
        io::Strand::Timer reminder{};
    };

    void remove_locked(const std::string& name);
    void report_end(const std::string& name, std::uint64_t number);
    // False where the reminder was cancelled or replaced after its timer had fired.
    [[nodiscard]] bool take_reminder(const std::string& name, Clock::time_point at);

    io::Strand strand_;
    std::mutex mutex_;
    std::map<std::string, Watch> watches_;
    std::uint64_t next_number_ = 1;
};

}  // namespace drover::drivers
