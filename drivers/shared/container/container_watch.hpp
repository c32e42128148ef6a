// Watches one running container: waits for its exit, copies its output and stops it on request. The
// watch runs on the runtime's HTTP loop and survives outages of the runtime.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "drivers/shared/container/container_cores.hpp"
#include "drivers/shared/container/container_process.hpp"
#include "drivers/shared/container/log_copier.hpp"
#include "drivers/shared/container/memory_watch.hpp"
#include "drivers/shared/container/runtime/runtime_api.hpp"
#include "drivers/shared/plugin/driver.hpp"

namespace drover::drivers {

class ContainerWatch : public std::enable_shared_from_this<ContainerWatch> {
public:
    // Called once on the loop's thread, after all output has been copied.
    using OnEnd = std::function<void(TaskExit)>;

    // Holds the information that comes from the host's kernel rather than from the runtime.
    struct Host {
        ContainerProcess process;
        std::unique_ptr<MemoryWatch> memory;  // null if the runtime reports OOM kills itself
        std::optional<SharedCores> cores;
        bool follow_drops_lines = false;  // see ContainerOptions
        Duration exit_timeout{};          // see ContainerOptions
        std::string logs_api{};           // comes before the path of the logs
    };

    ContainerWatch(RuntimeClient& client, const std::string& container, std::string wait_path,
                   std::unique_ptr<LogCopier> logs, Host host, OnEnd on_end);

    // Starts watching. begin() and stop() may be called from any thread.
    void begin();
    // Sends `signal`, or the image's stop signal if it is empty. After `timeout`, sends SIGKILL
    // repeatedly until the container exits.
    void stop(const std::string& signal, Duration timeout);
    // Stops watching, and blocks until copying has stopped. Must not be called on the loop's
    // thread.
    void forget();

private:
    using Step = void (ContainerWatch::*)();

    void ask(HttpRequest request, std::function<void(const Result<HttpReply>&)> then);
    void later(Duration delay, Step step);
    void wait();
    void inspect();
    void on_no_answer(const Error& error);
    void apply_cores();
    [[nodiscard]] bool can_follow() const;
    void copy_output();
    void read_output(bool follow, Step then, bool may_tail = true);
    void end_output(bool follow, Step then);
    void output_ended();
    void ended(TaskExit exit);
    void read_rest();
    void report();
    void check_oom();
    void find_signal();
    void send_signal();
    void kill();

    RuntimeClient& client_;
    std::string path_;
    const std::string wait_path_;  // API call that blocks until the container exits
    std::unique_ptr<LogCopier> logs_;
    Host host_;
    UniqueFd process_exit_;  // pidfd of the main process; used only by can_follow()
    std::optional<std::chrono::steady_clock::time_point> gives_up_at_;
    OnEnd on_end_;
    std::optional<TaskExit> exit_;
    std::string stop_signal_;
    std::uint64_t output_request_ = 0;  // 0 if no log request is open
    std::uint64_t streams_ = 0;         // generation counter; data from older streams is ignored
    bool rest_is_read_ = false;
    bool has_output_ = true;  // false if the logging driver does not support reading
    bool over_ = false;       // the exit was reported, or forget() was called
};

// Extracts the exit status from the runtime's inspect response.
[[nodiscard]] TaskExit exit_of(const ConfigValue& container);
[[nodiscard]] bool has_ended(const ConfigValue& container);
// Formats a signal for the runtime's API: "SIGTERM", or the number if it has no name.
[[nodiscard]] std::string signal_parameter(int number);

}  // namespace drover::drivers
