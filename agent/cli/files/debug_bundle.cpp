// Implements debug_bundle.hpp.
#include "agent/cli/files/debug_bundle.hpp"

#include <archive.h>
#include <archive_entry.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <ctime>
#include <fstream>
#include <memory>

#include "io/os/file.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

constexpr std::string_view redacted = "<redacted>";

bool names_secret(const std::string& name, const JsonValue& value) {
    for (const char* const whole :
         {"Env", "Environment", "Config", "Items", "EmbeddedTmpl", "Args", "Header", "Body",
          "GetterHeaders", "GetterOptions", "MountFlags"}) {
        if (name == whole) return true;
    }
    // A job's payload is a string. An event's payload is an object, which is redacted field by
    // field.
    if (name == "Payload") return value.text() != nullptr;
    if (value.object() != nullptr) return false;  // "ACLToken" also has non-secret fields
    std::string lower = name;
    for (char& c : lower) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    for (const char* const part :
         {"token", "secret", "passw", "credential", "encrypt", "private", "authorization"}) {
        if (lower.contains(part)) return true;
    }
    return lower.ends_with("auth") || (lower.ends_with("key") && name != "Key");
}

// Redacts a URL's query string. Artifact sources and check paths can carry keys and tokens in it.
void redact_query(JsonValue& json) {
    const std::size_t at = json.text() == nullptr ? std::string::npos : json.text()->find('?');
    if (at != std::string::npos) json = json.text()->substr(0, at + 1) + std::string{redacted};
}

void redact(JsonValue& json, bool is_secret) {
    if (is_secret && json.text() != nullptr && !json.text()->empty()) json = std::string{redacted};
    if (auto* const members = json.object()) {
        for (auto& [name, value] : *members) {
            redact(value, is_secret || names_secret(name, value));
            if (name == "GetterSource" || name == "Path") redact_query(value);
        }
    }
    if (auto* const values = json.array()) {
        for (JsonValue& value : *values) redact(value, is_secret);
    }
}

bool pack_file(archive* out, const std::filesystem::path& file, const std::string& name,
               std::size_t size) {
    const std::unique_ptr<archive_entry, decltype(&archive_entry_free)> entry{archive_entry_new(),
                                                                              archive_entry_free};
    archive_entry_set_pathname(entry.get(), name.c_str());
    archive_entry_set_mode(entry.get(), AE_IFREG | 0600);
    archive_entry_set_size(entry.get(), static_cast<la_int64_t>(size));
    archive_entry_set_mtime(entry.get(), std::time(nullptr), 0);
    std::ifstream in{file, std::ios::binary};
    if (!in || archive_write_header(out, entry.get()) < ARCHIVE_WARN) return false;
    std::string piece(std::size_t{64} << 10, '\0');
    while (in.read(piece.data(), std::ssize(piece)).gcount() > 0) {
        if (archive_write_data(out, piece.data(), static_cast<std::size_t>(in.gcount())) < 0)
            return false;
    }
    return true;
}

}  // namespace

JsonValue without_secrets(JsonValue json) {
    redact(json, false);
    return json;
}

std::string without_secrets(std::string words, const std::vector<std::string>& known) {
    constexpr auto none = std::string::npos;
    for (const std::string& secret : known) {
        if (secret.empty()) continue;
        for (std::size_t at = words.find(secret); at != none;
             at = words.find(secret, at + redacted.size()))
            words.replace(at, secret.size(), redacted);
    }
    for (std::size_t at = words.find("://"); at != none; at = words.find("://", at + 1)) {
        const std::size_t end = words.find_first_of("@/\" \n", at + 3);
        if (end != none && words[end] == '@') words.replace(at + 3, end - at - 3, redacted);
        // Redact the query string too, because task events quote the URLs of failed downloads.
        constexpr const char* ends_address = "\"\\ \n";
        const std::size_t last = std::min(words.find_first_of(ends_address, at), words.size());
        const std::size_t query = std::string_view{words}.substr(0, last).find('?', at);
        if (query != none) words.replace(query + 1, last - query - 1, redacted);
    }
    return words;
}

void DebugBundle::add_json(const std::string& name, JsonValue json, bool pretty) {
    add_text(name,
             schema::print_json(without_secrets(std::move(json)), pretty) + (pretty ? "" : "\n"));
}

void DebugBundle::add_text(const std::string& name, std::string words) {
    add_bytes(name, without_secrets(std::move(words), secrets_));
}

void DebugBundle::add_bytes(const std::string& name, const std::string& bytes) {
    constexpr std::size_t file_bytes_max = std::size_t{256} << 20;
    const std::lock_guard lock{mutex_};
    std::size_t& size = sizes_[name];
    if (size >= file_bytes_max) return;
    size += bytes.size();
    const std::filesystem::path file = folder_ / name;
    std::error_code ignored;  // the write below reports any failure
    std::filesystem::create_directories(file.parent_path(), ignored);
    std::ofstream out{file, std::ios::binary | std::ios::app};
    if (!(out << bytes << std::flush) && !error_)
        error_ = Error{Errc::internal, file.string() + ": " + std::strerror(errno)};
}

Result<void> DebugBundle::finish() {
    JsonValue::Array names;
    for (const auto& [name, size] : sizes_) names.emplace_back(name);
    add_json("index.json", std::move(names));
    if (error_) return tl::unexpected{*error_};
    return {};
}

Result<void> DebugBundle::pack(const std::string& file, const std::string& top) const {
    const int descriptor = os::open_file(file, O_WRONLY | O_CREAT | O_EXCL, 0600);
    if (descriptor < 0) return fail(Errc::internal, file + ": " + std::strerror(errno));
    archive* const out = archive_write_new();
    bool is_sound = archive_write_add_filter_gzip(out) == ARCHIVE_OK &&
                    archive_write_set_format_pax_restricted(out) == ARCHIVE_OK &&
                    archive_write_open_fd(out, descriptor) == ARCHIVE_OK;
    for (const auto& [name, size] : sizes_)
        is_sound = is_sound && pack_file(out, folder_ / name, top + "/" + name, size);
    is_sound = is_sound && archive_write_close(out) == ARCHIVE_OK;
    const char* const given = archive_error_string(out);
    const std::string reason = given != nullptr ? given : "it cannot be written";
    archive_write_free(out);
    if (::close(descriptor) == 0 && is_sound) return {};
    ::unlink(file.c_str());
    return fail(Errc::internal, file + ": " + reason);
}

}  // namespace drover::agent::cli
