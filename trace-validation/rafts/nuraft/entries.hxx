// Converts NuRaft's buffers and entries to JSON and back, and describes them in the terms of the specification.
#pragma once

#include <libnuraft/nuraft.hxx>
#include <nlohmann/json.hpp>
#include <set>

using namespace nuraft;
using json = nlohmann::json;
using Entry = ptr<log_entry>;
using Entries = std::vector<Entry>;

inline std::string name_of(int id) { return "n" + std::to_string(id); }

inline int id_of(const std::string& name) { return std::stoi(name.substr(1)); }

inline json vote_of(const srv_state& state) {
    return state.get_voted_for() < 0 ? json() : json(name_of(state.get_voted_for()));
}

inline std::string text_of(buffer& data) { return {reinterpret_cast<char*>(data.data_begin()), data.size()}; }

inline ptr<buffer> buffer_of(const std::string& text) {
    auto data = buffer::alloc(text.size());
    std::copy(text.begin(), text.end(), data->data_begin());
    return data;
}

inline std::string to_hex(const ptr<buffer>& data) {
    std::string hex;
    for (unsigned char c : text_of(*data)) hex += {"0123456789abcdef"[c / 16], "0123456789abcdef"[c % 16]};
    return hex;
}

inline ptr<buffer> from_hex(const std::string& hex) {
    std::string text;
    for (size_t i = 0; i < hex.size(); i += 2) text += char(std::stoi(hex.substr(i, 2), nullptr, 16));
    return buffer_of(text);
}

inline std::string encode(const Entry& entry) { return to_hex(entry->serialize()); }

inline Entry decode(const std::string& hex) { return log_entry::deserialize(*from_hex(hex)); }

inline Entry copy_of(const Entry& entry) { return log_entry::deserialize(*entry->serialize()); }

inline std::set<int> voters_of(cluster_config& config) {
    std::set<int> ids;
    for (auto& server : config.get_servers())
        if (!server->is_learner()) ids.insert(server->get_id());
    return ids;
}

inline std::set<int> ids_of(const json& names) {
    std::set<int> ids;
    for (auto& name : names) ids.insert(id_of(name));
    return ids;
}

inline json describe(cluster_config& config) {
    json names = json::array();
    for (int id : voters_of(config)) names.push_back(name_of(id));
    return json::array({names});
}

// A leader begins its term with a copy of its last configuration, which counts as its no-op.
inline json describe(const Entries& entries, ulong previous_term) {
    json all = json::array();
    for (auto& entry : entries) {
        json is = {{"term", entry->get_term()}};
        if (entry->get_val_type() == app_log) is["value"] = text_of(entry->get_buf());
        else if (entry->get_term() != previous_term) is["value"] = "";
        else is["voters"] = describe(*cluster_config::deserialize(*buffer::clone(entry->get_buf())));
        all.push_back(is);
        previous_term = entry->get_term();
    }
    return all;
}
