// Fetches artifacts, each by a process of its own. Tasks of this node that want the same at the
// same time share one download, which goes on for as long as one of them wants it. A task that
// waits holds no thread: one caller of tend() looks after all downloads.
#pragma once

#include <atomic>
#include <functional>
#include <list>
#include <memory>
#include <mutex>
#include <stop_token>
#include <string>
#include <vector>

#include "agent/client/artifacts/getter/order.hpp"
#include "agent/config/task_files.hpp"
#include "drivers/shared/os/posix.hpp"

namespace drover::agent {

// The folder that a fetcher worked in; it goes with its last owner.
class FetchedFolder {
public:
    explicit FetchedFolder(std::string path) : path_{std::move(path)} {}
    ~FetchedFolder();
    FetchedFolder(const FetchedFolder&) = delete;
    FetchedFolder& operator=(const FetchedFolder&) = delete;

    [[nodiscard]] const std::string& path() const { return path_; }
    [[nodiscard]] std::string content() const { return path_ + "/out"; }

    fetch::Outcome outcome{};

private:
    std::string path_;
};
// Its last owner may move the files away instead of copying them.
using Fetched = std::shared_ptr<FetchedFolder>;

struct DownloadRequest {
    fetch::Order order;
    drivers::UniqueFd file;  // the source, where it is a local one
};

class ArtifactStore {
public:
    // What an earlier agent left in `folder` is removed. The program is this one.
    ArtifactStore(ArtifactRules rules, std::string folder);
    ~ArtifactStore();
    ArtifactStore(const ArtifactStore&) = delete;
    ArtifactStore& operator=(const ArtifactStore&) = delete;

    [[nodiscard]] const ArtifactRules& rules() const { return rules_; }
    // Returns at once, and the caller must then call tend(). `then` is called once from there, with
    // null where the task has given up, and must not block. After stop() it is never called.
    using OnFetched = std::function<void(Fetched)>;
    void fetch(DownloadRequest request, std::stop_token given_up, OnFetched then);
    // Runs until no download is left. It returns at once where another thread does so already.
    void tend();
    // Ends what is being fetched, and all that follows.
    void stop() { stopping_ = true; }

private:
    struct Download;
    using Downloads = std::list<Download>;

    // Answers the tasks that wait no longer. Returns the downloads that may have a process.
    [[nodiscard]] std::vector<Download*> settle();
    void work_on(const std::vector<Download*>& downloads) const;

    ArtifactRules rules_;
    std::string folder_;
    std::atomic<bool> stopping_{false};
    std::mutex mutex_;     // guards what follows, and the waiters of each download
    Downloads downloads_;  // in the order of their requests
    std::uint64_t count_{};
    bool is_tended_{};
};

}  // namespace drover::agent
