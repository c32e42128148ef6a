// One container that runs: waits for its end, copies its output, and sees a stop through. All of it
// happens on the thread of the engine's HTTP loop, and goes on when the engine was away for a
// while.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "drivers/shared/container/container_cores.hpp"
#include "drivers/shared/container/container_process.hpp"
#include "drivers/shared/container/engine_api.hpp"
#include "drivers/shared/container/log_copier.hpp"
#include "drivers/shared/container/memory_watch.hpp"
#include "drivers/shared/plugin/driver.hpp"

namespace drover::drivers {

class ContainerWatch : public std::enable_shared_from_this<ContainerWatch> {
public:
    // `on_end` is called once, on the loop's thread, after the last byte of output was copied.
    using OnEnd = std::function<void(TaskExit)>;

    // What the watch takes from the kernel, not from the engine.
    struct Host {
        ContainerProcess process;
        std::unique_ptr<MemoryWatch> memory;  // null where the engine itself reports an OOM kill
        std::optional<SharedCores> cores;
        bool follow_drops_lines = false;  // as in ContainerOptions
        Duration exit_timeout{};          // likewise
    };

    ContainerWatch(HttpLoop& loop, const std::string& container, std::string wait_path,
                   std::unique_ptr<LogCopier> logs, Host host, OnEnd on_end);

    // Each may be called from any thread.
    void begin();
    // The signal now, the image's own where none is named, and SIGKILL after the timeout, until the
    // container has ended.
    void stop(const std::string& signal, Duration timeout);
    // Returns once nothing is copied any more; from any thread but the loop's.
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
    void look_at_memory();
    void find_signal();
    void send_signal();
    void kill();

    HttpLoop& loop_;
    std::string path_;
    const std::string wait_path_;  // of the call that waits for its end
    std::unique_ptr<LogCopier> logs_;
    Host host_;
    UniqueFd process_exit_;  // readable once the process has ended; only for can_follow()
    std::optional<std::chrono::steady_clock::time_point> gives_up_at_;
    OnEnd on_end_;
    std::optional<TaskExit> exit_;
    std::string stop_signal_;
    std::uint64_t output_request_ = 0;  // 0: none is open
    std::uint64_t streams_ = 0;         // begun; what still comes of an earlier one is left out
    bool rest_is_read_ = false;
    bool has_output_ = true;  // that the engine can show
    bool over_ = false;       // reported, or forgotten
};

// How a container ended, as the engine describes it.
[[nodiscard]] TaskExit exit_of(const ConfigValue& container);
[[nodiscard]] bool has_ended(const ConfigValue& container);
// A signal as requests name it: "SIGTERM", or its number if it has no name.
[[nodiscard]] std::string signal_parameter(int number);

}  // namespace drover::drivers
