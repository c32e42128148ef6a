// Folders of allocations that an agent without state has found. No cluster has ordered their
// removal, so a mark in each keeps later starts of the agent from taking them for leftovers.
#pragma once

#include <filesystem>

namespace drover::agent {

void mark_unclaimed_folders(const std::filesystem::path& alloc_dir);
[[nodiscard]] bool is_unclaimed_folder(const std::filesystem::path& folder);
// The servers have given the node this allocation again.
void claim_folder(const std::filesystem::path& folder);

}  // namespace drover::agent
