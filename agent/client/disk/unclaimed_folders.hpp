// Protects the allocation directories that an agent finds when it starts without client state. No
// server has requested their removal, so a marker file in each directory keeps later starts from
// deleting it as an orphan.
#pragma once

#include <filesystem>
#include <set>
#include <string>

namespace drover::agent {

void mark_unclaimed_folders(const std::filesystem::path& alloc_dir,
                            const std::set<std::string>& known = {});
[[nodiscard]] bool is_unclaimed_folder(const std::filesystem::path& folder);
// Removes the marker. Call this when the servers assign the allocation to this node again.
void claim_folder(const std::filesystem::path& folder);

}  // namespace drover::agent
