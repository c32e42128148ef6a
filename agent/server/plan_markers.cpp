// Keeps one marker file per worker, and one file that lists the interrupted evaluations. See
// plan_markers.hpp.
#include "agent/server/plan_markers.hpp"

#include <utility>

#include "agent/log/log.hpp"
#include "io/disk/durable_file.hpp"

namespace drover::agent {
namespace {

constexpr std::size_t marker_bytes = 16;  // the raw id of an evaluation
constexpr std::size_t interruptions_max = 4096;
constexpr const char* interruptions_file = "interrupted";
constexpr std::string_view marker_prefix = "worker-";

std::string idle_marker() { return std::string(marker_bytes, '\0'); }

}  // namespace

std::vector<std::string> PlanMarkers::open(std::filesystem::path directory) {
    const std::lock_guard lock{mutex_};
    directory_ = std::move(directory);
    if (auto created = io::make_directories(directory_); !created) warn_once(created.error());
    const std::string listed =
        io::read_file(directory_ / interruptions_file, 0, interruptions_max * marker_bytes)
            .value_or("");
    for (std::size_t at = 0; at + marker_bytes <= listed.size(); at += marker_bytes) {
        interrupted_.push_back(listed.substr(at, marker_bytes));
    }
    std::vector<std::filesystem::path> files;
    std::error_code error;
    for (std::filesystem::directory_iterator at{directory_, error}, end; !error && at != end;
         at.increment(error)) {
        if (at->path().filename().string().starts_with(marker_prefix)) files.push_back(at->path());
    }
    bool grew = false;
    for (const auto& file : files) {
        const std::string id = io::read_file(file, 0, marker_bytes).value_or("");
        // A marker that cannot be removed is ignored, because it would count again at every start.
        const bool removed = std::filesystem::remove(file, error);
        if (!removed || id.size() != marker_bytes || id == idle_marker()) continue;
        if (interrupted_.size() == interruptions_max) interrupted_.erase(interrupted_.begin());
        interrupted_.push_back(id);
        grew = true;
    }
    if (grew) save_interrupted();
    return interrupted_;
}

void PlanMarkers::begin(std::uint32_t worker, const std::string& evaluation_id) {
    const std::lock_guard lock{mutex_};
    if (evaluation_id.size() == marker_bytes) mark(worker, evaluation_id);
}

void PlanMarkers::end(std::uint32_t worker, const std::string& evaluation_id, bool finished) {
    const std::lock_guard lock{mutex_};
    mark(worker, idle_marker());
    if (finished && std::erase(interrupted_, evaluation_id) > 0) save_interrupted();
}

void PlanMarkers::mark(std::uint32_t worker, const std::string& bytes) {
    auto marker = markers_.find(worker);
    if (marker == markers_.end()) {
        auto file =
            io::MarkFile::open(directory_ / (std::string{marker_prefix} + std::to_string(worker)));
        if (!file) return warn_once(file.error());
        marker = markers_.emplace(worker, std::move(*file)).first;
    }
    if (auto written = marker->second.write(bytes); !written) warn_once(written.error());
}

void PlanMarkers::save_interrupted() {
    std::string bytes;
    for (const std::string& id : interrupted_) bytes += id;
    if (auto saved = io::write_file_durably(directory_ / interruptions_file, bytes); !saved) {
        warn_once(saved.error());
    }
}

void PlanMarkers::warn_once(const Error& error) {
    if (std::exchange(has_warned_, true)) return;
    log(LogLevel::warn, "server",
        error.message + "; an evaluation that crashes this server would not be recognised");
}

}  // namespace drover::agent
