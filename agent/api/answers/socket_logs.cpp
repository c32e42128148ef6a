#include "agent/api/answers/socket_logs.hpp"

#include "engine/base/base64.hpp"
#include "engine/base/numbers.hpp"
#include "engine/base/quoted.hpp"
#include "engine/views/feeds.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent {

Result<FileRequest> followed_log(const io::HttpRequest& request) {
    const auto id = Uuid::from_text(request.segments.back());
    if (!id || request.segments.size() != 5)
        return fail(Errc::invalid_argument, "must provide a valid alloc id");
    FileRequest log{.allocation = *id, .follow = true, .from_end = true};
    for (const auto& [name, value] : request.query) {
        if (name == "task") {
            log.task = value;
        } else if (name == "type") {
            log.stream = value;
        } else if (name == "offset") {
            log.offset = parse_number<std::int64_t>(value).value_or(-1);
        } else if (name != "region") {
            return fail(Errc::invalid_argument, "a subscription to a log has no parameter " +
                                                    drover::quoted(name) +
                                                    "; it has task, type, offset and region");
        }
    }
    if (log.offset < 0) return fail(Errc::invalid_argument, "offset must be a number of bytes");
    if (log.stream != "stdout" && log.stream != "stderr")
        return fail(Errc::invalid_argument, "must provide log type (stdout/stderr)");
    return log;
}

std::function<ChunkResult(const FileChunk&)> log_writer(io::WebSocket socket,
                                                        std::int64_t subscription) {
    return [socket = std::move(socket), subscription,
            throttle = views::Throttle{views::log_bytes_per_second, views::update_interval}](
               const FileChunk& chunk) mutable {
        if (io::now() < throttle.ready_at()) return ChunkResult::later;
        const auto written = socket.write(schema::print_json(
            schema::JsonValue::Object{{"ID", subscription},
                                      {"File", chunk.file},
                                      {"Offset", chunk.offset + std::ssize(chunk.bytes)},
                                      {"FileEvent", chunk.event},
                                      {"Data", base64_encoded(chunk.bytes)}}));
        if (!written)
            return written.error().code == Errc::overloaded ? ChunkResult::later
                                                            : ChunkResult::never;
        throttle.spend(io::now(), chunk.bytes.size());
        return ChunkResult::yes;
    };
}

}  // namespace drover::agent
