// The request, the chunks and the receiver of a stream that carries a file or a task's output.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "engine/base/result.hpp"
#include "engine/base/uuid.hpp"

namespace drover::agent {

// One chunk of an allocation's file or of a task's log.
struct FileChunk {
    std::string file;  // path inside the allocation's directory
    std::int64_t offset{};
    std::string bytes;
    std::string event;  // empty for data, "file truncated", or "file deleted" (the last chunk)
};
// The last chunk of a data migration carries this event.
constexpr const char* all_data_sent = "all data sent";  // `file` then says what was left out

struct FileRequest {
    // The values match those in node_request.proto. The exception is `kept`, which has its own
    // message there and requests a tar archive of alloc/data and each task's local directory.
    enum class Wanted : std::uint8_t { output = 0, listing = 1, info = 2, content = 3, kept = 4 };

    Uuid allocation;
    std::string task{};    // the task whose log is read
    std::string stream{};  // "stdout" or "stderr"
    bool follow{};
    bool from_end{};
    std::int64_t offset{};
    Wanted wanted = Wanted::output;
    std::string path{};  // unused for logs
    std::optional<std::int64_t> limit{};
    std::string token{};   // the caller's ACL token
    std::string region{};  // empty means this agent's region
};
// `later` means that the receiver is full and must be offered the same chunk again. `never` means
// that the receiver is gone.
enum class ChunkResult : std::uint8_t { yes, later, never };
// on_chunk is called for each chunk in order, and then on_end once, with an error if the stream
// failed. Both run on any thread. They must not block or destroy the FileStream.
struct FileReceiver {
    std::function<ChunkResult(const FileChunk&)> on_chunk;
    std::function<void(std::optional<Error>)> on_end;
};
class FileStream {
public:
    virtual ~FileStream() = default;  // closes the stream
};

// Returns true once a task has ended and will not restart. It may be called often, from any thread.
using HasEnded = std::function<bool()>;

}  // namespace drover::agent
