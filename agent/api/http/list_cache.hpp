// An LRU cache of the list responses that this agent has sent. The agent passes a cached list's
// index to the servers (Query.known_index), and they reply "unchanged" if it is current. Servers
// always send the allocations of a job, evaluation or deployment, and the agent compares their
// digest instead. Jobs, alone or in lists, are validated by their hashes (Query.known_rows).
#pragma once

#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "io/http/http.hpp"
#include "io/runtime/buffer_bytes.hpp"

namespace drover::agent {

struct CachedList {
    std::uint64_t index{};
    std::string next_token;
    std::string body;
    bool is_gzip{};
    std::string digest{};  // a hash of the rows, if the index does not reflect every change
    std::vector<std::uint64_t> row_hashes{};  // for Query.known_rows
    std::vector<std::size_t> row_ends{};      // in the body of an entry of row_texts.hpp
};
using CachedListPtr = std::shared_ptr<const CachedList>;

class ListCache {
public:
    explicit ListCache(std::size_t bytes_max = std::size_t{32} << 20) : bytes_max_{bytes_max} {}

    // Returns a request's cache key. The key covers everything but the cluster state that the
    // response depends on, so it omits `index`, `wait` and the consistency mode.
    [[nodiscard]] static std::string name_of(const io::HttpRequest& request);

    [[nodiscard]] CachedListPtr find(const std::string& name);
    // Stores a response, and evicts the least recently used ones if needed.
    void keep(const std::string& name, CachedListPtr answer);

private:
    struct Kept {
        std::string name;
        CachedListPtr answer;
        [[nodiscard]] std::size_t bytes() const {
            constexpr std::size_t bytes_per_row = sizeof(std::uint64_t) + sizeof(std::size_t);
            return name.size() + answer->body.size() + answer->row_hashes.size() * bytes_per_row;
        }
    };
    void drop(std::list<Kept>::iterator kept);

    const std::size_t bytes_max_;
    std::mutex mutex_;
    std::list<Kept> kept_;  // most recently used first
    std::map<std::string, std::list<Kept>::iterator> by_name_;
    io::BufferBytes<io::Buffer::list_cache> bytes_;
};

}  // namespace drover::agent
