// Keeps tasks without cores of their own off those that others have to themselves. In the folder of
// all tasks lie `share`, for the former, and `reserve`, with a folder for each of the latter.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "engine/base/result.hpp"

namespace drover::drivers {

class CorePartition {
public:
    explicit CorePartition(std::string folder) : folder_{std::move(folder)} {}

    // The folder that holds the task's processes, or in which its own folder goes.
    [[nodiscard]] Result<std::string> share() const;
    [[nodiscard]] Result<std::string> reserve(const std::string& name,
                                              const std::vector<std::uint32_t>& cores) const;
    // After a folder below `reserve` has gone.
    void settle() const;

private:
    // Version 1 wants both before a process may come in.
    [[nodiscard]] Result<void> make_folder(const std::string& path, const std::string& cores) const;

    std::string folder_;
};

}  // namespace drover::drivers
