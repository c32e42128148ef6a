// A job received from the servers, shared by all of its allocations on this node. The job is kept
// serialized, and each allocation parses only the part that it needs. A SharedJob is immutable, so
// copies of a client engine share it too.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/client/boundary.hpp"
#include "engine/schema/job.pb.h"

namespace drover::client {

class SharedJob {
public:
    // Pass `name` if the job is already stored under that name.
    explicit SharedJob(const schema::Job& job, std::string name = {});

    // The name of the job's record on disk. Equal jobs have equal names.
    [[nodiscard]] const std::string& name() const { return name_; }
    [[nodiscard]] const std::string& type() const { return type_; }
    // The complete serialized schema::Job.
    [[nodiscard]] const StoredBytes& bytes() const { return bytes_; }

    // Returns the job without its task groups.
    [[nodiscard]] schema::Job head() const;
    [[nodiscard]] std::optional<schema::TaskGroup> group(std::string_view name) const;
    // Returns the job with only this task group.
    [[nodiscard]] schema::Job with_only(std::string_view group) const;

private:
    struct Part {
        std::string group;
        std::size_t at;
        std::size_t size;
    };
    [[nodiscard]] const Part* find(std::string_view group) const;

    StoredBytes bytes_;
    std::size_t head_size_{};   // size of the part before the task groups
    std::vector<Part> groups_;  // sorted by name
    std::string type_;
    std::string name_;
};

using SharedJobPtr = std::shared_ptr<const SharedJob>;

}  // namespace drover::client
