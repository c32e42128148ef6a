// What the tasks of an allocation have kept, alloc/data and each task's local, as a tar archive
// that is made while it is read.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "engine/base/result.hpp"

namespace drover::agent::moving {

class Packing {
public:
    [[nodiscard]] static Result<Packing> begin(const std::string& allocation_directory);
    Packing(Packing&&) noexcept;
    ~Packing();

    // The next piece, which may be empty; none after the last one. It does a bounded piece of work.
    [[nodiscard]] Result<std::optional<std::string>> next();

private:
    struct Impl;
    explicit Packing(std::unique_ptr<Impl> impl);
    std::unique_ptr<Impl> impl_;
};

}  // namespace drover::agent::moving
