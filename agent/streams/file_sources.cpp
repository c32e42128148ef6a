#include "agent/streams/file_sources.hpp"

#include <memory>
#include <utility>

#include "agent/streams/archive_pack.hpp"
#include "drivers/shared/alloc_dir/alloc_files.hpp"
#include "drivers/shared/logs/log_reader.hpp"
#include "engine/schema/json/json_text.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;
using Wanted = FileRequest::Wanted;

constexpr std::size_t chunk_size_max = 32 << 10;
constexpr int entries_at_a_time = 64;  // each entry may be opened to detect its type

std::string info_json(drivers::FileInfo info) {
    JsonValue json = JsonValue::Object{{"Name", schema::as_utf8(std::move(info.name))},
                                       {"IsDir", info.is_directory},
                                       {"Size", info.size_bytes},
                                       {"FileMode", info.mode},
                                       {"ModTime", schema::rfc3339_text(info.modified_ns)}};
    if (!info.content_type.empty()) json.set("ContentType", info.content_type);
    return schema::print_json(json);
}

Result<FileSource> open_output(const std::string& alloc_dir, const FileRequest& request) {
    const auto stream =
        request.stream == "stderr" ? drivers::LogStream::err : drivers::LogStream::out;
    const auto origin = request.from_end ? drivers::LogOrigin::end : drivers::LogOrigin::start;
    auto reader = drivers::LogReader::open(alloc_dir + "/alloc/logs", request.task, stream, origin,
                                           request.offset);
    if (!reader) return tl::unexpected{reader.error()};
    return [reader = std::make_shared<drivers::LogReader>(
                std::move(*reader))]() -> Result<std::optional<FileChunk>> {
        auto next = reader->next(chunk_size_max);
        if (!next) return tl::unexpected{next.error()};
        if (reader->is_busy()) return FileChunk{"", 0, "", source_is_busy};
        if (!*next) return std::nullopt;
        return FileChunk{"alloc/logs/" + (*next)->file, (*next)->offset, std::move((*next)->bytes),
                         (*next)->truncated ? "file truncated" : ""};
    };
}

// Returns a source that yields `text` as its only chunk.
FileSource single_chunk(std::string text) {
    return [text = std::move(text), over = false]() mutable -> Result<std::optional<FileChunk>> {
        if (std::exchange(over, true)) return std::nullopt;
        return FileChunk{"", 0, std::move(text), ""};
    };
}

FileSource listing(drivers::FileListing entries) {
    struct State {
        drivers::FileListing entries;
        bool begun{};
        bool over{};
    };
    auto state = std::make_shared<State>(State{std::move(entries)});
    return [state]() -> Result<std::optional<FileChunk>> {
        if (state->over) return std::nullopt;
        std::string text;
        for (int i = 0; i < entries_at_a_time && !state->over; ++i) {
            auto info = state->entries.next();
            if (!state->begun) text += '[';
            if (state->begun && info) text += ',';
            state->begun = true;
            state->over = !info;
            if (info) text += info_json(std::move(*info));
        }
        if (state->over) text += ']';
        return FileChunk{"", 0, std::move(text), ""};
    };
}

FileSource content(drivers::FileReader opened, const FileRequest& request) {
    // A followed file starts with an empty chunk. That chunk tells the client that the file exists,
    // even if nothing has been written to it.
    return [reader = std::make_shared<drivers::FileReader>(std::move(opened)),
            file = schema::as_utf8(request.path),
            greets = request.follow]() mutable -> Result<std::optional<FileChunk>> {
        if (std::exchange(greets, false)) return FileChunk{file, 0, "", ""};
        auto next = reader->next(chunk_size_max);
        if (!next) return tl::unexpected{next.error()};
        if (!*next) return std::nullopt;
        return FileChunk{file, (*next)->offset, std::move((*next)->bytes), (*next)->event};
    };
}

Result<FileSource> open_migration(const std::string& alloc_dir) {
    auto packing = moving::ArchivePacker::begin(alloc_dir);
    if (!packing) return tl::unexpected{packing.error()};
    return [packing = std::make_shared<moving::ArchivePacker>(std::move(*packing)),
            over = false]() mutable -> Result<std::optional<FileChunk>> {
        auto next = packing->next();
        if (!next) return tl::unexpected{next.error()};
        if (*next) return FileChunk{"", 0, std::move(**next), ""};
        if (std::exchange(over, true)) return std::nullopt;
        return FileChunk{packing->note(), 0, "", all_data_sent};
    };
}

}  // namespace

Result<FileSource> open_source(const std::string& alloc_dir, const FileRequest& request) {
    if (request.wanted == Wanted::output) return open_output(alloc_dir, request);
    if (request.wanted == Wanted::kept) return open_migration(alloc_dir);
    const auto file = drivers::AllocFile::find(alloc_dir, request.path);
    if (!file) return tl::unexpected{file.error()};
    switch (request.wanted) {
        case Wanted::listing: {
            auto entries = file->list();
            if (!entries) return tl::unexpected{entries.error()};
            return listing(std::move(*entries));
        }
        case Wanted::info: {
            auto info = file->info();
            if (!info) return tl::unexpected{info.error()};
            return single_chunk(info_json(std::move(*info)));
        }
        case Wanted::content: {
            auto reader =
                file->read({request.offset, request.from_end, request.limit, request.follow});
            if (!reader) return tl::unexpected{reader.error()};
            return content(std::move(*reader), request);
        }
        case Wanted::output:
        case Wanted::kept:
            break;
    }
    return fail(Errc::unsupported, "the node's release does not support this request");
}

}  // namespace drover::agent
