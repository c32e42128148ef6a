// Registers a scenario's jobs, and sends the HTTP requests of its steps.
#pragma once

#include <list>

#include "sim/tools/real/real_world.hpp"

namespace drover::sim {

class RealOperator {
public:
    explicit RealOperator(RealWorld& world) : world_{world} {}

    void start();
    void stop() { is_stopped_ = true; }
    // RealCluster describes these four.
    void enqueue(HttpCall call, MarkName mark) { waiting_.push_back({std::move(call), mark}); }
    void register_again(const std::string& id, const JobUpdate& update);
    void stop_job(const std::string& id, bool purge);
    void note_count(const std::string& id, std::uint32_t count) { jobs_[id].load.count = count; }
    // Sends the waiting requests in their order. One without a decision waits for the next call.
    void send();
    // Returns an empty string if no request waits.
    [[nodiscard]] std::string waiting_text() const {
        return waiting_.empty() ? "" : "a request is not accepted yet; " + last_refusal_;
    }

private:
    struct Waiting {
        HttpCall call;
        MarkName mark;
        std::string job{};  // a later registration of this job replaces this one
    };
    struct JobState {
        JobLoad load;
        std::uint64_t revision{}, in_place{}, files{};
        bool is_broken{};
    };
    void register_periodically(const std::string& id);
    void register_job(JobState& job);
    void replace_registration(Waiting request);

    RealWorld& world_;
    std::list<Waiting> waiting_;
    std::map<std::string, JobState> jobs_;
    std::string last_refusal_;
    bool is_stopped_{};
};

}  // namespace drover::sim
