// Records on disk which evaluation each scheduling worker is planning, so that the next start knows
// which plans the death of the process interrupted. The engine decides what follows from that
// (engine/server/plan_crashes.hpp). A marker is one write without a sync.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "io/disk/mark_file.hpp"

namespace drover::agent {

// Any thread may use it. A file that cannot be written costs a warning, and stops no plan.
class PlanMarkers {
public:
    // Moves the markers that the last process left in `directory` to the list of interruptions.
    // Returns that list: the raw ids of evaluations, once for each death.
    [[nodiscard]] std::vector<std::string> open(std::filesystem::path directory);

    void begin(std::uint32_t worker, const std::string& evaluation_id);
    // A plan that has `finished` takes its evaluation off the list. One that was cancelled does
    // not.
    void end(std::uint32_t worker, const std::string& evaluation_id, bool finished);

private:
    void mark(std::uint32_t worker, const std::string& bytes);  // with the mutex held, as below
    void save_interrupted();
    void warn_once(const Error& error);

    std::mutex mutex_;  // guards what follows
    std::filesystem::path directory_;
    std::map<std::uint32_t, io::MarkFile> markers_;
    std::vector<std::string> interrupted_;
    bool has_warned_ = false;
};

}  // namespace drover::agent
