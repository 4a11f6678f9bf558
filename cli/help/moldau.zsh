#compdef moldau
# Completion of moldau for zsh. To load it, after compinit: source <(moldau completion zsh)

_moldau() {
    local -a typed lines candidates keys
    local line text description
    typed=("${(@Q)words[1,CURRENT-1]}" "${(Q)PREFIX}")
    typed=("${(@)typed/#\~\//$HOME/}")
    lines=("${(@f)$("$typed[1]" __complete "${(@)typed[2,-1]}" 2>/dev/null)}")

    for line in "${(@)lines[2,-1]}"; do
        text=${line%%$'\t'*}
        description=${line#*$'\t'}
        text=${${text//\\/\\\\}//:/\\:}
        if [[ $text == *= ]]; then
            keys+=("$text")
        else
            candidates+=("$text${description:+:$description}")
        fi
    done
    if (($#candidates + $#keys)); then
        _describe moldau candidates -- keys -S ''
        return
    fi

    compset -P '--[^=]#='
    case $lines[1] in
        files) _files ;;
        directories) _files -/ ;;
        *) return 1 ;;
    esac
}

if [[ $funcstack[1] == _moldau ]]; then
    _moldau "$@"
else
    compdef _moldau moldau
fi
