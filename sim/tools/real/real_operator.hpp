// Registers a scenario's jobs, and carries out the steps that are HTTP requests.
#pragma once

#include <list>

#include "sim/tools/real/real_world.hpp"

namespace drover::sim {

class RealOperator {
public:
    explicit RealOperator(RealWorld& world) : world_{world} {}

    void start();
    void stop() { is_stopped_ = true; }
    // Returns false if the step's job or deployment does not exist.
    bool perform(const Step& step);
    void perform_on_node(const Step& step, std::uint32_t node);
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
        std::uint64_t revision{}, in_place{};
        bool is_broken{};
    };
    void register_periodically(const std::string& id);
    void register_job(JobState& job);
    void replace_registration(Waiting request);
    [[nodiscard]] std::optional<HttpCall> call_about_job(const Step& step) const;
    [[nodiscard]] std::string job_path(const std::string& id, const char* action) const;

    RealWorld& world_;
    std::list<Waiting> waiting_;
    std::map<std::string, JobState> jobs_;
    std::string last_refusal_;
    bool is_stopped_{};
};

}  // namespace drover::sim
