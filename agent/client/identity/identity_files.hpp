// Stores the identity tokens of the node and its tasks, and hands them to the tasks as files and
// environment variables. The client engine decides when a token is signed or renewed.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "agent/client/identity/stored_jwt.hpp"
#include "agent/client/task_dir/hook.hpp"
#include "engine/schema/request.pb.h"

namespace drover::agent {

// Returns the host call with which a server signs the identity.
[[nodiscard]] client::RequestPtr signing_request(const client::FetchIdentity& fetch,
                                                 const schema::Node& node,
                                                 const std::string& region);

// All functions wait for the disk. For `is_root`, see resolve_safe_path().
class IdentityFiles {
public:
    using Environment = std::map<std::string, std::string>;

    // The agent keeps its own copies below `client_dir`, because a task can modify its files.
    IdentityFiles(std::string alloc_dir, std::filesystem::path client_dir)
        : alloc_dir_{std::move(alloc_dir)}, client_dir_{std::move(client_dir)} {}

    [[nodiscard]] Result<StoredJwt> load(const client::FetchIdentity& fetch) const;
    [[nodiscard]] Result<StoredJwt> store(const client::FetchIdentity& fetch, std::string token,
                                          bool is_root) const;
    // Writes the task's files for the stored identities with these names, and returns their
    // environment variables.
    [[nodiscard]] tl::expected<Environment, SetupFailure> hand_over(
        const client::StartTask& start, const std::vector<std::string>& names, bool is_root) const;
    // Returns the environment variables of all stored identities of the task.
    [[nodiscard]] Environment variables(const client::TaskKey& key, const schema::Task& task) const;
    // Stores a token that Nomad has signed, as if it had been received then.
    [[nodiscard]] Result<void> adopt(const client::TaskKey& key,
                                     const schema::WorkloadIdentity& identity,
                                     std::string token) const;
    void remove_allocation(const std::string& allocation) const;

private:
    // `identity` is null for the node's own identity.
    [[nodiscard]] std::filesystem::path copy_of(const client::TaskKey& key,
                                                const schema::WorkloadIdentity* identity) const;
    [[nodiscard]] Result<void> write_task_file(const client::TaskKey& key,
                                               const schema::WorkloadIdentity& identity,
                                               const std::string& token, bool is_root,
                                               const std::string& user = "") const;

    std::string alloc_dir_;
    std::filesystem::path client_dir_;
};

}  // namespace drover::agent
