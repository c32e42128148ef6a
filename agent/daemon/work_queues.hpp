// Two threads for work that would block a thread of the HTTP server or of the transport. They are
// separate so that a server which does not answer a dial delays no measurement.
#pragma once

#include <cstddef>
#include <functional>
#include <utility>

#include "io/runtime/worker_pool.hpp"

namespace drover::agent {

// Each offer returns false if too much work is queued, or after stop().
class WorkQueues {
public:
    using Work = std::function<void()>;

    // This queue is for work that may block on a disk or on a container runtime.
    [[nodiscard]] bool offer(Work work) { return local_.offer(std::move(work), work_bytes); }
    // This queue is for work that may block on other servers.
    [[nodiscard]] bool offer_dialling(Work work) {
        return dialling_.offer(std::move(work), work_bytes);
    }
    // Parsing shares the nearly idle thread for dialling, which alternates between its two queues.
    [[nodiscard]] bool offer_parsing(Work work) {
        constexpr unsigned parsing_lane = 1;
        return dialling_.offer_in_lane(parsing_lane, std::move(work), 0);
    }
    // Queued work uses the API, the client and the serf port, so call this before they stop.
    void stop() {
        local_.stop();
        dialling_.stop();
    }

private:
    static constexpr std::size_t work_bytes = 1024, queue_bytes = std::size_t{64} << 10;

    io::WorkerPool local_{{.threads = 1, .queue_bytes_max = queue_bytes}};
    io::WorkerPool dialling_{{.threads = 1, .queue_bytes_max = queue_bytes}};
};

}  // namespace drover::agent
