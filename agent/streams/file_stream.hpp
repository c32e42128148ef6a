// The request, the chunks and the receiver of a stream that carries a file or a task's output.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "engine/base/result.hpp"
#include "engine/base/uuid.hpp"

namespace drover::agent {

// A file of an allocation being read; closing the last copy ends the reading.
struct FileChunk {
    std::string file;  // path inside the allocation's directory
    std::int64_t offset{};
    std::string bytes;
    std::string event;  // "file deleted", the last one; "file truncated"; empty for data
};
struct FileRequest {
    // Numbers as in node_request.proto, where what tasks have kept, a tar archive of alloc/data and
    // each task's local, has a message of its own.
    enum class Wanted : std::uint8_t { output = 0, listing = 1, info = 2, content = 3, kept = 4 };

    Uuid allocation;
    std::string task{};    // whose output is wanted
    std::string stream{};  // stdout, stderr
    bool follow{};
    bool from_end{};
    std::int64_t offset{};
    Wanted wanted = Wanted::output;
    std::string path{};  // of anything else than output
    std::optional<std::int64_t> limit{};
    std::string token{};  // of the caller
};
// later: the receiver has no room now and wants the same chunk again; never: it has gone.
enum class Taken : std::uint8_t { yes, later, never };
// Called in order, from any thread: chunks, then once with the end (no chunk; an error or none).
// Neither blocks, and neither destroys the reading.
struct FileReceiver {
    std::function<Taken(const FileChunk&)> on_chunk;
    std::function<void(std::optional<Error>)> on_end;
};
class Reading {
public:
    virtual ~Reading() = default;  // ends it
};

// Says whether a task has ended for good. It may be called often, from any thread.
using HasEnded = std::function<bool()>;

}  // namespace drover::agent
