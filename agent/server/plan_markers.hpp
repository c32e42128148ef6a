// Records on disk which evaluation each scheduling worker is planning, so that the next start knows
// which plans a crash interrupted. The engine decides what to do about them
// (engine/server/tracking/plan_crashes.hpp). Writing a marker costs one write and no fsync.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "io/disk/mark_file.hpp"

namespace drover::agent {

// Thread-safe. A failed write logs a warning and does not stop planning.
class PlanMarkers {
public:
    // Moves the markers that the previous process left in `directory` to the list of interruptions.
    // Returns that list, which holds an evaluation's raw id once for each crash.
    [[nodiscard]] std::vector<std::string> open(std::filesystem::path directory);

    void begin(std::uint32_t worker, const std::string& evaluation_id);
    // Clears the worker's marker. A `finished` plan also removes its evaluation from the list of
    // interruptions; a cancelled plan does not.
    void end(std::uint32_t worker, const std::string& evaluation_id, bool finished);

private:
    // The caller of these three functions holds the mutex.
    void mark(std::uint32_t worker, const std::string& bytes);
    void save_interrupted();
    void warn_once(const Error& error);

    std::mutex mutex_;  // guards the members below
    std::filesystem::path directory_;
    std::map<std::uint32_t, io::MarkFile> markers_;
    std::vector<std::string> interrupted_;
    bool has_warned_ = false;
};

}  // namespace drover::agent
